"""Artists get a country."""

import sqlalchemy as sa
from alembic import op

revision = "0002"
down_revision = "0001"


def upgrade() -> None:
    op.add_column("artists", sa.Column("country", sa.String))
    op.create_index("ix_artists_country", "artists", ["country"])


def downgrade() -> None:
    op.drop_index("ix_artists_country")
    op.drop_column("artists", "country")

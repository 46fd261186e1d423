"""The shop's tables."""

import sqlalchemy as sa
from alembic import op
from sqlalchemy.dialects import postgresql

revision = "0001"
down_revision = None

medium = sa.Enum("mp3", "flac", "vinyl", name="medium")


def key() -> sa.Column[int]:
    return sa.Column("id", sa.Integer, primary_key=True)


def upgrade() -> None:
    op.create_table("artists", key(), sa.Column("name", sa.String, nullable=False, unique=True))
    op.create_table(
        "albums",
        key(),
        sa.Column("artist_id", sa.Integer, sa.ForeignKey("artists.id"), nullable=False),
        sa.Column("title", sa.String, nullable=False),
    )
    op.create_table(
        "tracks",
        key(),
        sa.Column("album_id", sa.Integer, sa.ForeignKey("albums.id", ondelete="CASCADE"), nullable=False, index=True),
        sa.Column("title", sa.String, nullable=False),
        sa.Column("seconds", sa.Integer, nullable=False),
        sa.Column("medium", medium, nullable=False),
        sa.Column("tags", postgresql.ARRAY(sa.Text), nullable=False),
        sa.Column("extras", postgresql.JSONB, nullable=False),
    )
    op.create_table("customers", key(), sa.Column("name", sa.String, nullable=False))
    op.create_table("concerts", key(), sa.Column("tickets", sa.Integer, nullable=False))
    op.create_table(
        "orders",
        key(),
        sa.Column("customer_id", sa.Integer, sa.ForeignKey("customers.id"), nullable=False),
        sa.Column("concert_id", sa.Integer, sa.ForeignKey("concerts.id"), nullable=False),
    )


def downgrade() -> None:
    for table in ("orders", "concerts", "customers", "tracks", "albums", "artists"):
        op.drop_table(table)
    medium.drop(op.get_bind())

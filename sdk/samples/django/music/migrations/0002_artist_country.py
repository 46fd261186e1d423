from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("music", "0001_initial")]
    operations = [migrations.AddField("artist", "country", models.CharField(max_length=2, default="", db_index=True))]

from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models


class Migration(migrations.Migration):
    initial = True
    operations = [
        migrations.CreateModel(
            "Artist",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("name", models.CharField(max_length=100, unique=True)),
            ],
        ),
        migrations.CreateModel(
            "Album",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("artist", models.ForeignKey("music.artist", models.PROTECT)),
                ("title", models.TextField()),
            ],
        ),
        migrations.CreateModel(
            "Track",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("album", models.ForeignKey("music.album", models.CASCADE, related_name="tracks")),
                ("title", models.TextField()),
                ("seconds", models.PositiveIntegerField()),
                (
                    "medium",
                    models.CharField(max_length=5, choices=[("mp3", "Mp3"), ("flac", "Flac"), ("vinyl", "Vinyl")]),
                ),
                ("tags", ArrayField(models.TextField())),
                ("extras", models.JSONField()),
            ],
        ),
        migrations.CreateModel(
            "Customer",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("name", models.TextField()),
            ],
        ),
        migrations.CreateModel(
            "Concert",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("tickets", models.PositiveIntegerField()),
            ],
        ),
        migrations.CreateModel(
            "Order",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("customer", models.ForeignKey("music.customer", models.PROTECT)),
                ("concert", models.ForeignKey("music.concert", models.PROTECT)),
            ],
        ),
    ]

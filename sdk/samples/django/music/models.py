from django.contrib.postgres.fields import ArrayField
from django.db import models


class Medium(models.TextChoices):
    MP3 = "mp3"
    FLAC = "flac"
    VINYL = "vinyl"


class Artist(models.Model):
    name = models.CharField(max_length=100, unique=True)
    country = models.CharField(max_length=2, default="", db_index=True)


class Album(models.Model):
    artist = models.ForeignKey(Artist, models.PROTECT)
    title = models.TextField()


class Track(models.Model):
    album = models.ForeignKey(Album, models.CASCADE, related_name="tracks")
    title = models.TextField()
    seconds = models.PositiveIntegerField()
    medium = models.CharField(max_length=5, choices=Medium)
    tags = ArrayField(models.TextField())
    extras = models.JSONField()


class Customer(models.Model):
    name = models.TextField()


class Concert(models.Model):
    tickets = models.PositiveIntegerField()


class Order(models.Model):
    customer = models.ForeignKey(Customer, models.PROTECT)
    concert = models.ForeignKey(Concert, models.PROTECT)

"""The shop on Django: manage.py shop STEP…"""

from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

from django.core.management import BaseCommand, CommandParser, call_command
from django.core.paginator import Paginator
from django.db import connection
from phantomdb.django import transact

from music.models import Album, Artist, Concert, Customer, Medium, Order, Track


def add_music() -> None:
    artists = Artist.objects.bulk_create(Artist(name=f"Artist {n}") for n in range(10))
    albums = Album.objects.bulk_create(Album(title=f"Album {n}", artist=artists[n % 10]) for n in range(100))
    tracks = (
        Track(
            album=albums[n // 50],
            title=f"Track {n}",
            seconds=120 + n * 7 % 240,
            medium=Medium.values[n % 3],
            tags=["rock"] if n % 10 else ["rock", "live"],
            extras={"studio": {"city": "Lima" if n % 4 else "Oslo"}},
        )
        for n in range(5000)
    )
    Track.objects.bulk_create(tracks, batch_size=1000)


def buy(concert_id: int, customer: Customer) -> bool:
    concert = Concert.objects.select_for_update().get(pk=concert_id)
    if not concert.tickets:
        return False
    concert.tickets -= 1
    concert.save()
    Order.objects.create(customer=customer, concert=concert)
    return True


def buyer(concert_id: int, number: int) -> int:
    customer, tickets = transact(lambda: Customer.objects.create(name=f"Buyer {number}")), 0
    while transact(partial(buy, concert_id, customer)):
        tickets += 1
    connection.close()
    return tickets


class Command(BaseCommand):
    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("steps", nargs="+", choices=["migrate", "rollback", "load", "count", "browse", "sell"])

    def handle(self, *args: Any, **options: Any) -> None:
        for step in options["steps"]:
            getattr(self, step)()

    def describe(self) -> None:
        with connection.cursor() as cursor:
            columns = [column.name for column in connection.introspection.get_table_description(cursor, "music_artist")]
        self.stdout.write(f"artists have a country: {'yes' if 'country' in columns else 'no'}")

    def migrate(self) -> None:
        call_command("migrate", verbosity=0)
        call_command("makemigrations", "--check", verbosity=0)
        self.describe()

    def rollback(self) -> None:
        call_command("migrate", "music", "0001", verbosity=0)
        self.describe()

    def load(self) -> None:
        transact(add_music)

    def count(self) -> None:
        models = (Artist, Album, Track, Order)
        self.stdout.write(", ".join(f"{model.objects.count()} {model._meta.verbose_name_plural}" for model in models))

    def browse(self) -> None:
        albums = Album.objects.filter(artist__name="Artist 3").select_related("artist").prefetch_related("tracks")
        for album in albums.order_by("id")[:2]:
            lengths = [track.seconds for track in album.tracks.all()]
            self.stdout.write(f"{album.title} by {album.artist.name}: {len(lengths)} tracks, {sum(lengths)} seconds")

        flac = Track.objects.filter(medium=Medium.FLAC).count()
        live = Track.objects.filter(tags__contains=["live"]).count()
        oslo = Track.objects.filter(extras__studio__city="Oslo").count()
        self.stdout.write(f"{flac} in flac, {live} live, {oslo} made in Oslo")

        titles = Track.objects.values_list("title", flat=True)
        self.stdout.write(f"longest, page 3: {', '.join(Paginator(titles.order_by('-seconds', 'id'), 3).page(3))}")
        last = Track.objects.get(title="Track 2499")
        self.stdout.write(f"after {last.title}: {', '.join(titles.filter(id__gt=last.id).order_by('id')[:3])}")

    def sell(self) -> None:
        concert = transact(lambda: Concert.objects.create(tickets=100))
        with ThreadPoolExecutor(8) as threads:
            sold = sum(threads.map(partial(buyer, concert.id), range(8)))
        transact(concert.refresh_from_db, read_only=True)
        self.stdout.write(f"8 buyers got {sold} tickets, {concert.tickets} are left")

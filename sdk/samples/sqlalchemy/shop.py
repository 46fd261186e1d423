"""The shop on SQLAlchemy and Alembic: shop.py STEP…"""

import os
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from alembic import command
from alembic.config import Config
from models import Album, Artist, Base, Concert, Customer, Medium, Order, Track
from phantomdb.sqlalchemy import follow, transact
from psycopg.conninfo import conninfo_to_dict
from sqlalchemy import ColumnElement, create_engine, func, insert, inspect, select
from sqlalchemy.orm import Session, contains_eager, selectinload, sessionmaker

engine = follow(create_engine("postgresql+psycopg://", connect_args=conninfo_to_dict(os.environ["DATABASE_URL"])))
sessions = sessionmaker(engine)


def alembic(session: Session) -> Config:
    config = Config(attributes={"connection": session.connection()}, stdout=sys.stderr)
    config.set_main_option("script_location", str(Path(__file__).parent / "migrations"))
    return config


def describe(session: Session) -> str:
    columns = [column["name"] for column in inspect(session.connection()).get_columns("artists")]
    return f"artists have a country: {'yes' if 'country' in columns else 'no'}"


def migrate() -> None:
    transact(sessions, lambda session: command.upgrade(alembic(session), "head"))
    transact(sessions, lambda session: command.check(alembic(session)))  # the tables are as the models say
    print(transact(sessions, describe))


def rollback() -> None:
    transact(sessions, lambda session: command.downgrade(alembic(session), "-1"))
    print(transact(sessions, describe))


def add_music(session: Session) -> None:
    artists = [Artist(name=f"Artist {n}") for n in range(10)]
    albums = [Album(title=f"Album {n}", artist=artists[n % 10]) for n in range(100)]
    session.add_all(albums)
    session.flush()
    tracks = [
        {
            "album_id": albums[n // 50].id,
            "title": f"Track {n}",
            "seconds": 120 + n * 7 % 240,
            "medium": list(Medium)[n % 3],
            "tags": ["rock"] if n % 10 else ["rock", "live"],
            "extras": {"studio": {"city": "Lima" if n % 4 else "Oslo"}},
        }
        for n in range(5000)
    ]
    session.execute(insert(Track), tracks)


def load() -> None:
    transact(sessions, add_music)


def how_many(model: type[Base], *conditions: ColumnElement[bool]) -> int:
    with sessions() as session:
        return session.scalars(select(func.count()).select_from(model).where(*conditions)).one()


def count() -> None:
    print(", ".join(f"{how_many(model)} {model.__tablename__}" for model in (Artist, Album, Track, Order)))


def browse() -> None:
    with sessions() as session:
        albums = select(Album).join(Album.artist).where(Artist.name == "Artist 3").order_by(Album.id).limit(2)
        for album in session.scalars(albums.options(contains_eager(Album.artist), selectinload(Album.tracks))):
            seconds = sum(track.seconds for track in album.tracks)
            print(f"{album.title} by {album.artist.name}: {len(album.tracks)} tracks, {seconds} seconds")

        flac = how_many(Track, Track.medium == Medium.flac)
        live = how_many(Track, Track.tags.contains(["live"]))
        oslo = how_many(Track, Track.extras["studio"]["city"].astext == "Oslo")
        print(f"{flac} in flac, {live} live, {oslo} made in Oslo")

        page = select(Track.title).limit(3)
        print("longest, page 3:", ", ".join(session.scalars(page.order_by(Track.seconds.desc(), Track.id).offset(6))))
        last = session.scalars(select(Track).filter_by(title="Track 2499")).one()
        print(f"after {last.title}:", ", ".join(session.scalars(page.where(Track.id > last.id).order_by(Track.id))))


def create(model: type[Base], **values: object) -> int:
    return transact(sessions, lambda session: session.scalars(insert(model).values(values).returning(model.id)).one())


def buy(concert_id: int, customer_id: int, session: Session) -> bool:
    concert = session.get_one(Concert, concert_id, with_for_update=True)
    if not concert.tickets:
        return False
    concert.tickets -= 1
    session.add(Order(customer_id=customer_id, concert_id=concert_id))
    return True


def buyer(concert_id: int, number: int) -> int:
    customer_id, tickets = create(Customer, name=f"Buyer {number}"), 0
    while transact(sessions, partial(buy, concert_id, customer_id)):
        tickets += 1
    return tickets


def sell() -> None:
    concert_id = create(Concert, tickets=100)
    with ThreadPoolExecutor(8) as threads:
        sold = sum(threads.map(partial(buyer, concert_id), range(8)))
    left = transact(sessions, lambda session: session.get_one(Concert, concert_id).tickets, read_only=True)
    print(f"8 buyers got {sold} tickets, {left} are left")


if __name__ == "__main__":
    steps = {step.__name__: step for step in (migrate, rollback, load, count, browse, sell)}
    for name in sys.argv[1:]:
        steps[name]()

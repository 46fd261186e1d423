from __future__ import annotations

import enum
from typing import Any

from sqlalchemy import ForeignKey, Text
from sqlalchemy.dialects.postgresql import ARRAY, JSONB
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, relationship


class Base(DeclarativeBase):
    id: Mapped[int] = mapped_column(primary_key=True)


class Medium(enum.Enum):
    mp3 = enum.auto()
    flac = enum.auto()
    vinyl = enum.auto()


class Artist(Base):
    __tablename__ = "artists"
    name: Mapped[str] = mapped_column(unique=True)
    country: Mapped[str | None] = mapped_column(index=True)


class Album(Base):
    __tablename__ = "albums"
    artist_id: Mapped[int] = mapped_column(ForeignKey("artists.id"))
    title: Mapped[str]
    artist: Mapped[Artist] = relationship()
    tracks: Mapped[list[Track]] = relationship()


class Track(Base):
    __tablename__ = "tracks"
    album_id: Mapped[int] = mapped_column(ForeignKey("albums.id", ondelete="CASCADE"), index=True)
    title: Mapped[str]
    seconds: Mapped[int]
    medium: Mapped[Medium]
    tags: Mapped[list[str]] = mapped_column(ARRAY(Text))
    extras: Mapped[dict[str, Any]] = mapped_column(JSONB)


class Customer(Base):
    __tablename__ = "customers"
    name: Mapped[str]


class Concert(Base):
    __tablename__ = "concerts"
    tickets: Mapped[int]


class Order(Base):
    __tablename__ = "orders"
    customer_id: Mapped[int] = mapped_column(ForeignKey("customers.id"))
    concert_id: Mapped[int] = mapped_column(ForeignKey("concerts.id"))

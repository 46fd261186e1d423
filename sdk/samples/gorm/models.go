package main

import "github.com/lib/pq"

type Artist struct {
	ID      int
	Name    string  `gorm:"not null;unique"`
	Country *string `gorm:"size:2;index"`
}

type Album struct {
	ID       int
	ArtistID int    `gorm:"not null"`
	Title    string `gorm:"not null"`
	Artist   *Artist
	Tracks   []Track `gorm:"constraint:OnDelete:CASCADE"`
}

type Track struct {
	ID      int
	AlbumID int            `gorm:"not null;index"`
	Title   string         `gorm:"not null"`
	Seconds int            `gorm:"not null;check:seconds > 0"`
	Medium  string         `gorm:"type:medium;not null"`
	Tags    pq.StringArray `gorm:"type:text[]"`
	Extras  map[string]any `gorm:"type:jsonb;serializer:json"`
}

type Customer struct {
	ID   int
	Name string `gorm:"not null"`
}

type Concert struct {
	ID      int
	Tickets int `gorm:"not null;default:0"`
}

type Order struct {
	ID         int
	CustomerID int `gorm:"not null"`
	ConcertID  int `gorm:"not null"`
	Customer   *Customer
	Concert    *Concert
}

var models = []any{&Artist{}, &Album{}, &Track{}, &Customer{}, &Concert{}, &Order{}}

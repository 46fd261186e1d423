// The shop on GORM and gormigrate: shop STEP…
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
	"gorm.io/gorm/logger"

	phantomdb "github.com/phantomdb/phantomdb/sdk/go"
	"github.com/phantomdb/phantomdb/sdk/go/gormphantom"
)

var steps = map[string]func(*gorm.DB) error{
	"migrate": migrate, "rollback": rollback, "load": load, "count": count, "browse": browse, "sell": sell,
}

func main() {
	pool, err := phantomdb.Connect(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	defer pool.Close()
	db, err := gormphantom.Open(pool, &gorm.Config{Logger: logger.Discard})
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range os.Args[1:] {
		if steps[name] == nil {
			log.Fatalf("there is no step %q", name)
		}
		if err := steps[name](db); err != nil {
			log.Fatalf("%s: %v", name, err)
		}
	}
}

func newTrack(n, albumID int) Track {
	tags, city := []string{"rock"}, "Lima"
	if n%10 == 0 {
		tags = append(tags, "live")
	}
	if n%4 == 0 {
		city = "Oslo"
	}
	return Track{
		AlbumID: albumID,
		Title:   fmt.Sprint("Track ", n),
		Seconds: 120 + n*7%240,
		Medium:  []string{"mp3", "flac", "vinyl"}[n%3],
		Tags:    tags,
		Extras:  map[string]any{"studio": map[string]any{"city": city}},
	}
}

func load(db *gorm.DB) error {
	_, err := gormphantom.Transact(context.Background(), db, func(tx *gorm.DB) (any, error) {
		artists, albums, tracks := make([]Artist, 10), make([]Album, 100), make([]Track, 5000)
		for n := range artists {
			artists[n].Name = fmt.Sprint("Artist ", n)
		}
		if err := tx.Create(&artists).Error; err != nil {
			return nil, err
		}
		for n := range albums {
			albums[n] = Album{Title: fmt.Sprint("Album ", n), ArtistID: artists[n%10].ID}
		}
		if err := tx.Create(&albums).Error; err != nil {
			return nil, err
		}
		for n := range tracks {
			tracks[n] = newTrack(n, albums[n/50].ID)
		}
		return nil, tx.CreateInBatches(tracks, 1000).Error
	})
	return err
}

func count(db *gorm.DB) error {
	var parts []string
	for _, table := range []string{"artists", "albums", "tracks", "orders"} {
		var rows int64
		if err := db.Table(table).Count(&rows).Error; err != nil {
			return err
		}
		parts = append(parts, fmt.Sprint(rows, " ", table))
	}
	fmt.Println(strings.Join(parts, ", "))
	return nil
}

func browse(db *gorm.DB) error {
	var (
		albums           []Album
		flac, live, oslo int64
		longest, next    []string
		last             Track
	)
	tracks := db.Model(&Track{}).Session(&gorm.Session{})
	if err := tracks.First(&last, "title = ?", "Track 2499").Error; err != nil {
		return err
	}
	if err := errors.Join(
		db.InnerJoins("Artist", db.Where(&Artist{Name: "Artist 3"})).Preload("Tracks").Order("albums.id").Limit(2).Find(&albums).Error,
		tracks.Where(&Track{Medium: "flac"}).Count(&flac).Error,
		tracks.Where("? = any(tags)", "live").Count(&live).Error,
		tracks.Where("extras -> 'studio' ->> 'city' = ?", "Oslo").Count(&oslo).Error,
		tracks.Order("seconds desc, id").Offset(6).Limit(3).Pluck("title", &longest).Error,
		tracks.Where("id > ?", last.ID).Order("id").Limit(3).Pluck("title", &next).Error,
	); err != nil {
		return err
	}
	for _, album := range albums {
		seconds := 0
		for _, track := range album.Tracks {
			seconds += track.Seconds
		}
		fmt.Printf("%s by %s: %d tracks, %d seconds\n", album.Title, album.Artist.Name, len(album.Tracks), seconds)
	}
	fmt.Printf("%d in flac, %d live, %d made in Oslo\n", flac, live, oslo)
	fmt.Printf("longest, page 3: %s\n", strings.Join(longest, ", "))
	fmt.Printf("after %s: %s\n", last.Title, strings.Join(next, ", "))
	return nil
}

func create[T any](ctx context.Context, db *gorm.DB, template T) (*T, error) {
	return gormphantom.Transact(ctx, db, func(tx *gorm.DB) (*T, error) {
		row := template // without the id that an earlier attempt gave it
		return &row, tx.Create(&row).Error
	})
}

var errSoldOut = errors.New("sold out")

func buy(ctx context.Context, db *gorm.DB, concertID, customerID int) (*Order, error) {
	return gormphantom.Transact(ctx, db, func(tx *gorm.DB) (*Order, error) {
		var concert Concert
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).First(&concert, concertID).Error; err != nil {
			return nil, err
		}
		if concert.Tickets == 0 {
			return nil, errSoldOut
		}
		if err := tx.Model(&concert).Update("tickets", concert.Tickets-1).Error; err != nil {
			return nil, err
		}
		order := &Order{CustomerID: customerID, ConcertID: concertID}
		return order, tx.Create(order).Error
	})
}

func sell(db *gorm.DB) error {
	ctx := context.Background()
	concert, err := create(ctx, db, Concert{Tickets: 100})
	if err != nil {
		return err
	}
	var sold atomic.Int64
	var buyers errgroup.Group
	for n := range 8 {
		buyers.Go(func() error {
			customer, err := create(ctx, db, Customer{Name: fmt.Sprint("Buyer ", n)})
			for err == nil {
				if _, err = buy(ctx, db, concert.ID, customer.ID); err == nil {
					sold.Add(1)
				} else if errors.Is(err, errSoldOut) {
					return nil
				}
			}
			return err
		})
	}
	if err := buyers.Wait(); err != nil {
		return err
	}
	reload := func(tx *gorm.DB) (any, error) { return nil, tx.First(concert).Error }
	if _, err := gormphantom.Transact(ctx, db, reload, phantomdb.ReadOnly()); err != nil {
		return err
	}
	fmt.Printf("8 buyers got %d tickets, %d are left\n", sold.Load(), concert.Tickets)
	return nil
}

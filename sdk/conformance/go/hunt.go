package main

// Programs with and without mistakes, under phantomtest. See ../README.md.

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	phantomdb "github.com/phantomdb/phantomdb/sdk/go"
	"github.com/phantomdb/phantomdb/sdk/go/phantomtest"
)

func subtract(ctx context.Context, tx pgx.Tx) (any, error) {
	return tx.Exec(ctx, "update accounts set money = money - 10")
}

func read(ctx context.Context, tx pgx.Tx, lock string) (money int, err error) {
	err = tx.QueryRow(ctx, "select money from accounts"+lock).Scan(&money)
	return money, err
}

func write(ctx context.Context, tx pgx.Tx, money int) (any, error) {
	return tx.Exec(ctx, "update accounts set money = $1", money-10)
}

func readAndWrite(lock string, level pgx.TxIsoLevel) phantomtest.Client {
	return func(ctx context.Context, db *phantomdb.DB) error {
		_, err := phantomdb.Transact(ctx, db, func(ctx context.Context, tx pgx.Tx) (any, error) {
			money, err := read(ctx, tx, lock)
			if err != nil {
				return nil, err
			}
			return write(ctx, tx, money)
		}, phantomdb.Isolation(level))
		return err
	}
}

var programs = map[string]phantomtest.Client{
	"repeats blindly": func(ctx context.Context, db *phantomdb.DB) error {
		for {
			err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
				_, err := subtract(ctx, tx)
				return err
			})
			if kind := phantomdb.KindOf(err); kind != phantomdb.Conflict && kind != phantomdb.Unavailable {
				return err
			}
		}
	},
	"asks first": func(ctx context.Context, db *phantomdb.DB) error {
		_, err := phantomdb.Transact(ctx, db, subtract)
		return err
	},
	"does not lock": readAndWrite("", pgx.ReadCommitted),
	"locks":         readAndWrite(" for update", pgx.ReadCommitted),
	"reads outside": func(ctx context.Context, db *phantomdb.DB) error {
		money, err := phantomdb.Transact(ctx, db, func(ctx context.Context, tx pgx.Tx) (int, error) {
			return read(ctx, tx, "")
		}, phantomdb.ReadOnly())
		if err != nil {
			return err
		}
		_, err = phantomdb.Transact(ctx, db, func(ctx context.Context, tx pgx.Tx) (any, error) {
			return write(ctx, tx, money)
		}, phantomdb.Isolation(pgx.Serializable))
		return err
	},
	"reads inside": readAndWrite("", pgx.Serializable),
}

func (r request) hunt(ctx context.Context) error {
	return phantomtest.ForSeeds(ctx, r.Seeds, func(ctx context.Context, world *phantomtest.World) error {
		if _, err := world.Conn.Exec(ctx, r.Setup); err != nil {
			return err
		}
		gaveUp, err := world.Run(ctx, programs[r.Program], programs[r.Program])
		if err := errors.Join(err, errors.Join(gaveUp...)); err != nil {
			return err
		}
		var money int
		if err := world.Conn.QueryRow(ctx, "select money from accounts").Scan(&money); err != nil || money == 80 {
			return err
		}
		return fmt.Errorf("%d are left", money)
	})
}

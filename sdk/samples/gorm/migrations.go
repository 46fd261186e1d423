package main

import (
	"fmt"

	"github.com/go-gormigrate/gormigrate/v2"
	"gorm.io/gorm"
)

var migrations = []*gormigrate.Migration{
	{
		ID: "0001_shop",
		Migrate: func(tx *gorm.DB) error {
			if err := tx.Exec("create type medium as enum ('mp3', 'flac', 'vinyl')").Error; err != nil {
				return err
			}
			return tx.AutoMigrate(models...)
		},
		Rollback: func(tx *gorm.DB) error {
			if err := tx.Migrator().DropTable(models...); err != nil {
				return err
			}
			return tx.Exec("drop type medium").Error
		},
	},
	{
		ID:       "0002_country",
		Migrate:  func(tx *gorm.DB) error { return tx.AutoMigrate(&Artist{}) },
		Rollback: func(tx *gorm.DB) error { return tx.Migrator().DropColumn(&Artist{}, "Country") },
	},
}

func migrate(db *gorm.DB) error {
	if err := gormigrate.New(db, gormigrate.DefaultOptions, migrations).Migrate(); err != nil {
		return err
	}
	describe(db)
	return db.AutoMigrate(models...) // as many programs do at each start; it finds nothing to change
}

func rollback(db *gorm.DB) error {
	if err := gormigrate.New(db, gormigrate.DefaultOptions, migrations).RollbackLast(); err != nil {
		return err
	}
	describe(db)
	return nil
}

func describe(db *gorm.DB) {
	answer := "no"
	if db.Migrator().HasColumn(&Artist{}, "Country") {
		answer = "yes"
	}
	fmt.Println("artists have a country:", answer)
}

module shop

go 1.25.0

require (
	github.com/go-gormigrate/gormigrate/v2 v2.1.7
	github.com/lib/pq v1.12.3
	github.com/phantomdb/phantomdb/sdk/go v0.1.0
	github.com/phantomdb/phantomdb/sdk/go/gormphantom v0.1.0
	golang.org/x/sync v0.22.0
	gorm.io/gorm v1.31.2
)

require (
	github.com/jackc/pgpassfile v1.0.0 // indirect
	github.com/jackc/pgservicefile v0.0.0-20240606120523-5a60cdf6a761 // indirect
	github.com/jackc/pgx/v5 v5.13.0 // indirect
	github.com/jackc/puddle/v2 v2.2.3 // indirect
	github.com/jinzhu/inflection v1.0.0 // indirect
	github.com/jinzhu/now v1.1.5 // indirect
	golang.org/x/text v0.41.0 // indirect
	gorm.io/driver/postgres v1.6.3 // indirect
)

replace (
	github.com/phantomdb/phantomdb/sdk/go => ../../go
	github.com/phantomdb/phantomdb/sdk/go/gormphantom => ../../go/gormphantom
)

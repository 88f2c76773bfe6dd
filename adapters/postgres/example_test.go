package postgres_test

import (
	"context"
	"log"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/motcua/motcua/adapters/postgres"
)

// This example opens a store that takes its connections from the program's existing pgx pool.
func ExampleOpen_pgx() {
	ctx := context.Background()
	url := "postgres://planning@db/council?sslmode=verify-full"

	pool, err := pgxpool.New(ctx, url+"&pool_max_conns=16")
	if err != nil {
		log.Fatal(err)
	}

	db, err := postgres.Open(ctx, postgres.Config{DB: stdlib.OpenDBFromPool(pool), Conns: 8, Mode: postgres.Create})
	if err != nil {
		log.Fatal(err)
	}
	defer db.Close()
}

package pgtest_test

import (
	"errors"
	"fmt"
	"log"

	"github.com/motcua/motcua/adapters/postgres/pgtest"
)

// This starts a server for a benchmark, with large buffers and few checkpoints. It prints nothing
// if PostgreSQL is not installed.
func ExampleNewCluster() {
	cluster, err := pgtest.NewCluster("shared_buffers = 1GB", "max_wal_size = 4GB")
	if errors.Is(err, pgtest.ErrMissing) {
		return
	}
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()

	if err := pgtest.Exec(cluster.Address("postgres"), "create database city"); err != nil {
		log.Fatal(err)
	}
	fmt.Println(cluster.Address("city"))
}

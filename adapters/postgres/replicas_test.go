package postgres_test

import (
	"database/sql"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/motcua/motcua/adapters/postgres"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/procedures"
)

// countyRelease returns the files of a county with two wards, whose revision and version are both n.
func countyRelease(t *testing.T, n int) fstest.MapFS {
	raise := strings.NewReplacer("version: 1", fmt.Sprint("version: ", n), "revision: 1", fmt.Sprint("revision: ", n))
	files := fstest.MapFS{}
	for _, name := range []string{"county.yaml", "east.yaml", "west.yaml", "permit.yaml"} {
		text, err := os.ReadFile("../../engine/examples/province/" + name)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = &fstest.MapFile{Data: []byte(raise.Replace(string(text)))}
	}
	return files
}

// replicaConfig returns the configuration of a replica with connections of its own.
func replicaConfig(t *testing.T, address string) engine.Config {
	pool, err := sql.Open("pgx", address)
	if err != nil {
		t.Fatal(err)
	}
	db, err := postgres.Open(t.Context(), postgres.Config{DB: pool, Mode: postgres.Create, Conns: 4})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = db.Close(), pool.Close() })
	return engine.Config{Store: db, Calendars: procedures.Calendar, Language: "en", Log: slog.New(slog.DiscardHandler)}
}

// Six replicas start on an empty database, and then again with two newer releases.
func TestReplicasWithDifferentConfigRevisionsCanStartConcurrently(t *testing.T) {
	address := newDatabase(t, "pgx")
	var replicas []engine.Config
	for range 6 {
		replicas = append(replicas, replicaConfig(t, address))
	}

	for _, newest := range []int{2, 4} {
		var starts sync.WaitGroup
		for i, config := range replicas {
			config.Files = countyRelease(t, newest-i%2)
			starts.Go(func() {
				if _, err := engine.Open(t.Context(), config); err != nil {
					t.Errorf("release %d: %v", newest-i%2, err)
				}
			})
		}
		starts.Wait()
		checkWardsRun(t, replicas[0], newest)
	}
}

func checkWardsRun(t *testing.T, config engine.Config, version int) {
	eng, err := engine.Open(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"east", "west"} {
		ward, err := eng.Operator().InDistrict(id).District(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if len(ward.Procedures) != 1 || ward.Procedures[0].Version != version {
			t.Errorf("%s runs %+v, want version %d", id, ward.Procedures, version)
		}
	}
}

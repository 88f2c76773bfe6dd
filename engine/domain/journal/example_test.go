package journal_test

import (
	"crypto/sha256"
	"fmt"
	"log"
	"time"

	"github.com/motcua/motcua/engine/domain/journal"
)

// An entry is stored together with the hash of the entry before it, which chains the journal.
func ExampleEncodeEntry() {
	at := time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC)
	first := journal.EncodeEntry(nil, [32]byte{}, &journal.Entry{Seq: 1, At: at, Kind: journal.Opened, To: "check"})
	second := journal.EncodeEntry(nil, sha256.Sum256(first), &journal.Entry{Seq: 2, At: at, Kind: journal.Noted, Actor: "dao"})

	previous, entry, err := journal.DecodeEntry(second)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(entry.Seq, entry.Kind, entry.Actor)
	fmt.Println("follows the first entry:", previous == sha256.Sum256(first))
	// Output:
	// 2 noted dao
	// follows the first entry: true
}

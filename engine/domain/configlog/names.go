package configlog

import (
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/domain/canonical"
	"github.com/motcua/motcua/engine/domain/organisation"
	"github.com/motcua/motcua/engine/i18n"
)

// Kinds of records about officers' names, logins and e-mail addresses. Their body is a [Names] that holds only the
// changes. If an officer's login changes along with something else, the officer is in a record of each kind.
const (
	NamesKind  = "names"  // officers' names or e-mail addresses were set or erased
	LoginsKind = "logins" // officers' logins changed, which ended their sessions and tokens
)

// withoutLogins is the key of a record of NamesKind that leaves changes of login to a record of LoginsKind. In the
// records of release 0.9.0 and earlier, the key is "" and any detail may have changed.
const withoutLogins = "without logins"

// Names maps officer ids to commitments (salted hashes) of their names and logins. The names themselves are stored
// outside the configuration log, so that they can be erased. In a record of changes, "" means that the officer's name
// was erased.
type Names map[string]string

// Name is an officer's personal data, such as their name and login, as stored outside the configuration log. The log
// holds only a salted hash of it; see [Name.Commitment]. Once the Name is erased together with its Salt, that hash
// reveals nothing.
type Name struct {
	organisation.Person
	Salt []byte `json:"salt"`
	// Earlier lists the names that this one has replaced, oldest first. Their own Earlier fields are empty.
	Earlier []Name `json:"earlier,omitempty"`
}

// Commitment returns the salted hash, in hex, that the configuration log stores instead of the officer's name. The hash
// also covers the officer's earlier names, so that changing or removing one of them can be detected.
func (n Name) Commitment() string {
	previous := ""
	for _, earlier := range n.Earlier {
		previous = earlier.commitmentAfter(previous)
	}
	return n.commitmentAfter(previous)
}

// commitmentAfter returns the commitment of one name in an officer's history of names, in hex. The hashes form a chain:
// previous is the hash of the preceding name, or "" for the first name.
func (n Name) commitmentAfter(previous string) string {
	// Put a different number of separators before each optional part, so that one part cannot be mistaken for another.
	value := withoutSeparator(n.Name)
	if n.Email != "" {
		value += "\x00" + withoutSeparator(n.Email)
	}
	if previous != "" {
		value += "\x00\x00\x00" + previous
	}

	var salt [32]byte
	copy(salt[:], n.Salt)
	sum := canonical.Commit(salt, withoutSeparator(n.Login), []byte(value))
	return hex.EncodeToString(sum[:])
}

// withoutSeparator replaces the NUL characters in one field of the record that holds an officer's current and earlier
// names. The record is hashed with NUL between its fields, and genuine data never contains NUL. A forged field with
// NULs could otherwise pass for several fields, and so hide the removal of earlier names.
func withoutSeparator(field string) string { return strings.ReplaceAll(field, "\x00", "\uFFFD") }

// Names returns the commitments of the officers' current names, by officer id. The caller must not modify the result.
func (s *State) Names() Names { return s.names }

// LoginChange returns the position and time of the last record that changed an officer's login, or zero values if there
// is none.
func (s *State) LoginChange(officer string) (position int64, at time.Time) {
	for _, change := range slices.Backward(s.namings[officer]) {
		if change.loginRecord != 0 {
			return change.loginRecord, change.at
		}
	}
	return 0, time.Time{}
}

// WithNames extends a list of unwritten records with a record of NamesKind for names and one of LoginsKind for logins,
// unless those are empty. The list must continue the configuration log of s, as the result of [State.RecordsForFile]
// does. WithNames recomputes the positions and hashes of the whole list.
func (s *State) WithNames(records []Record, names, logins Names, by string, at time.Time) ([]Record, error) {
	records = slices.Clip(records)
	if len(names) > 0 {
		key := ""
		if slices.ContainsFunc(slices.Sorted(maps.Keys(names)), s.WasNamed) { // first names need no distinction
			key = withoutLogins
		}
		records = append(records, Evidence(NamesKind, key, names))
	}
	if len(logins) > 0 {
		records = append(records, Evidence(LoginsKind, "", logins))
	}
	return s.chain(records, by, at)
}

// addNames applies a record that sets or erases officers' names, which the log holds only as commitments. It returns
// why the record is invalid, or the zero Text.
func (s *State) addNames(r *Record) (reason i18n.Text) {
	var changes Names
	if reason := r.readBody(&changes); !reason.IsZero() {
		return reason
	}

	// Copy the maps, because earlier states share them.
	names := Names{}
	maps.Copy(names, s.names)
	namings := map[string][]naming{}
	maps.Copy(namings, s.namings)

	// The order does not matter here, but deterministic packages are not allowed to range over a map.
	for _, id := range slices.Sorted(maps.Keys(changes)) {
		commitment := changes[id]
		change := naming{at: r.At, commitment: commitment}
		if r.Kind == LoginsKind {
			change.loginRecord = r.Position
		}
		namings[id] = append(slices.Clip(namings[id]), change)
		if commitment == "" {
			delete(names, id)
		} else {
			names[id] = commitment
		}
	}

	s.names = names
	s.namings = namings
	return i18n.Text{}
}

// NameChange lists the officers whose names one record added, replaced or erased, or whose logins it changed. Each list
// holds sorted officer ids.
type NameChange struct {
	Added, Replaced, Erased, Logins []string

	mayHideLogins bool // the record is too old to say whether the logins of Replaced changed
}

// Text describes the change for a reader of the configuration log, as in "name recorded for lan; name erased for minh".
// It refers to officers by id, because their names are what changed.
func (ch NameChange) Text() i18n.Text {
	var parts []i18n.Text
	add := func(ids []string, msg i18n.Msg) {
		if len(ids) > 0 {
			parts = append(parts, i18n.T(msg, strings.Join(ids, ", ")))
		}
	}
	add(ch.Added, "name recorded for %s")
	if ch.mayHideLogins {
		add(ch.Replaced, "name, login or e-mail changed for %s")
	} else {
		add(ch.Replaced, "name or e-mail changed for %s")
	}
	add(ch.Erased, "name erased for %s")
	add(ch.Logins, "login changed for %s")
	return i18n.Join(parts, "; ")
}

// NameChanges works out what each record of NamesKind or LoginsKind changed. The result is keyed by the record's
// position. The records must be a complete configuration log that [Fold] accepts.
func NameChanges(records []Record) map[int64]NameChange {
	byPosition := map[int64]NameChange{}
	known := Names{}
	for _, rec := range records {
		if rec.Kind != NamesKind && rec.Kind != LoginsKind {
			continue
		}
		var changes Names
		if err := json.Unmarshal([]byte(rec.Body), &changes); err != nil {
			continue // unreachable: Fold rejects such a record
		}

		change := NameChange{mayHideLogins: rec.Key != withoutLogins}
		for _, id := range slices.Sorted(maps.Keys(changes)) {
			_, isKnown := known[id]
			switch {
			case rec.Kind == LoginsKind:
				change.Logins = append(change.Logins, id)
			case changes[id] == "":
				change.Erased = append(change.Erased, id)
			case isKnown:
				change.Replaced = append(change.Replaced, id)
			default:
				change.Added = append(change.Added, id)
			}
		}

		byPosition[rec.Position] = change
		maps.Copy(known, changes) // keep erased ids too, so that a later name counts as Replaced
	}
	return byPosition
}

package configlog

import (
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/canonical"
	"github.com/motcua/motcua/engine/organisation"
)

// NamesKind is the kind of a record that says who stands behind officers' ids. Its body is the
// [Names] that change.
const NamesKind = "names"

// Names holds a commitment to the name and login of each officer, by id. In a change, "" erases a
// name. The names themselves are stored outside the register, so that they can be erased.
type Names map[string]string

// Name is an officer's name and login as they are stored. Once the salt is erased with them, their
// commitment reveals nothing.
type Name struct {
	organisation.Person
	Salt []byte `json:"salt"`
	// Earlier are the names that this one has replaced, oldest first. They have no Earlier of their own.
	Earlier []Name `json:"earlier,omitempty"`
}

// Commitment returns the commitment to the name, in hex. It covers the earlier names, so that none of them can be
// changed or removed unnoticed.
func (n Name) Commitment() string {
	previous := ""
	for _, earlier := range n.Earlier {
		previous = earlier.commitmentAfter(previous)
	}
	return n.commitmentAfter(previous)
}

// commitmentAfter returns the commitment to one name. previous is the commitment to the name before it, or "".
func (n Name) commitmentAfter(previous string) string {
	// Each optional part has its own number of separators, so that none can pass for another.
	value := withoutSeparator(n.Name)
	if n.Email != "" {
		value += "\x00" + withoutSeparator(n.Email)
	}
	if n.ListedAs != "" {
		value += "\x00\x00" + withoutSeparator(n.ListedAs)
	}
	if previous != "" {
		value += "\x00\x00\x00" + previous
	}

	var salt [32]byte
	copy(salt[:], n.Salt)
	sum := canonical.Commit(salt, withoutSeparator(n.Login), []byte(value))
	return hex.EncodeToString(sum[:])
}

// withoutSeparator replaces the character that separates the parts of a commitment. No genuine field has it. A forged
// field could otherwise stand in for the parts after it, and so hide that the earlier names were removed.
func withoutSeparator(field string) string { return strings.ReplaceAll(field, "\x00", "\uFFFD") }

// Names returns the commitments in force. The caller must not modify them.
func (s *State) Names() Names { return s.names }

// WithNames returns records, which must be the next ones of the register, followed by one that
// changes names. It adds none if there is no change.
func (s *State) WithNames(records []Record, changes Names, by string, at time.Time) ([]Record, error) {
	if len(changes) == 0 {
		return records, nil
	}

	body, err := json.Marshal(changes)
	if err != nil {
		return nil, err
	}
	return s.chain(append(slices.Clip(records), Record{Kind: NamesKind, Body: string(body)}), by, at)
}

// addNames puts recorded commitments in force, or returns why they are invalid.
func (s *State) addNames(r *Record) (reason i18n.Text) {
	var changes Names
	if reason := r.readBody(&changes); !reason.IsZero() {
		return reason
	}

	// Earlier states share the old maps.
	names := Names{}
	maps.Copy(names, s.names)
	namings := map[string][]naming{}
	maps.Copy(namings, s.namings)

	// The keys are sorted only because a pure package may not walk a map in its random order.
	for _, id := range slices.Sorted(maps.Keys(changes)) {
		commitment := changes[id]
		namings[id] = append(slices.Clip(namings[id]), naming{at: r.At, commitment: commitment})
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

// NameChange is what one record did to officers' names. Each list has ids, sorted.
type NameChange struct{ Added, Replaced, Erased []string }

// Text describes the change. It names officers by their ids, because their names are in question.
func (ch NameChange) Text() i18n.Text {
	var parts []i18n.Text
	add := func(ids []string, msg i18n.Msg) {
		if len(ids) > 0 {
			parts = append(parts, i18n.T(msg, strings.Join(ids, ", ")))
		}
	}
	add(ch.Added, "name recorded for %s")
	add(ch.Replaced, "name, login or e-mail changed for %s")
	add(ch.Erased, "name erased for %s")
	return i18n.Join(parts, "; ")
}

// NameChanges returns what each record of NamesKind did, by its position. records must be a whole
// register that [Fold] accepts.
func NameChanges(records []Record) map[int64]NameChange {
	byPosition := map[int64]NameChange{}
	known := Names{}
	for _, rec := range records {
		if rec.Kind != NamesKind {
			continue
		}
		var changes Names
		if err := json.Unmarshal([]byte(rec.Body), &changes); err != nil {
			continue // Fold accepts no such record
		}

		var change NameChange
		for _, id := range slices.Sorted(maps.Keys(changes)) {
			_, isKnown := known[id]
			switch {
			case changes[id] == "":
				change.Erased = append(change.Erased, id)
			case isKnown:
				change.Replaced = append(change.Replaced, id)
			default:
				change.Added = append(change.Added, id)
			}
		}

		byPosition[rec.Position] = change
		maps.Copy(known, changes) // the id of an erased name stays known, so that a later name counts as Replaced
	}
	return byPosition
}

package register

import (
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/journal"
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
}

// Commitment returns the commitment to the name, in hex.
func (n Name) Commitment() string {
	var salt [32]byte
	copy(salt[:], n.Salt)
	value := n.Name
	if n.Email != "" {
		value += "\x00" + n.Email // no name has that character
	}
	if n.ListedAs != "" {
		value += "\x00\x00" + n.ListedAs
	}
	sum := journal.Commit(salt, n.Login, []byte(value))
	return hex.EncodeToString(sum[:])
}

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
	names := maps.Clone(s.names)
	if err := json.Unmarshal([]byte(r.Body), &names); err != nil {
		return journal.Unreadable(err)
	}
	maps.DeleteFunc(names, func(_, commitment string) bool { return commitment == "" })
	s.names = names
	return reason
}

// NameChange is what one record did to officers' names. Each list has ids, sorted.
type NameChange struct{ Added, Replaced, Erased []string }

// Text describes the change. It names officers by their ids, because their names are in question.
func (ch NameChange) Text() i18n.Text {
	var parts []i18n.Text
	add := func(ids []string, text i18n.Text) {
		if len(ids) > 0 {
			parts = append(parts, i18n.Pairf(text.VI, text.EN, strings.Join(ids, ", ")))
		}
	}
	add(ch.Added, i18n.T("name recorded for %s"))
	add(ch.Replaced, i18n.T("name, login or e-mail changed for %s"))
	add(ch.Erased, i18n.T("name erased for %s"))
	return i18n.Join(parts, "; ")
}

// NameChanges returns what each record of NamesKind did, by its position. records must be a whole
// register that [Fold] accepts.
func NameChanges(records []Record) map[int64]NameChange {
	all, known := map[int64]NameChange{}, Names{}
	for _, r := range records {
		var changes Names
		if r.Kind != NamesKind || json.Unmarshal([]byte(r.Body), &changes) != nil {
			continue
		}
		var ch NameChange
		for _, id := range slices.Sorted(maps.Keys(changes)) {
			_, isKnown := known[id]
			switch {
			case changes[id] == "":
				ch.Erased = append(ch.Erased, id)
			case isKnown:
				ch.Replaced = append(ch.Replaced, id)
			default:
				ch.Added = append(ch.Added, id)
			}
		}
		all[r.Position] = ch
		maps.Copy(known, changes) // an erased name stays known, so that giving another one shows
	}
	return all
}

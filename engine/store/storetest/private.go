package storetest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/motcua/motcua/engine/store"
)

// privateChecks tests how a store keeps, finds and erases personal data ([store.PrivateValue]). A handle is a keyed
// hash that identifies an applicant, and a district's secret is the key. A value whose name begins with "@find" is a
// searchable copy of another value.
//
//i18n:keep sample
var privateChecks = []Check{
	{Name: "private values are stored and erased without changing the journal", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		a := change("d1", id(1), 0, 2, cmd(1))
		name := store.PrivateValue{Seq: 1, Name: "name", Salt: []byte{0, 1}, Value: []byte("Nguyễn Thị Lan")}
		salt := store.PrivateValue{Seq: 2, Name: "command", Salt: []byte{9}}
		a.Private = []store.PrivateValue{salt, name}
		b := change("d1", id(1), 2, 1, cmd(2))
		renamed := store.PrivateValue{Seq: 3, Name: "name", Salt: []byte{2}, Value: []byte("Lan")}
		b.Private = []store.PrivateValue{renamed}
		other := change("d2", id(1), 0, 1, cmd(3))
		other.Private = []store.PrivateValue{name}
		win(t, s, a, other)
		win(t, s, b)
		left := func(district string, want ...store.PrivateValue) {
			t.Helper()
			got, err := store.PrivateOf(ctx, s, district, id(1))
			ok(t, err)
			same(t, "private values", got, want)
		}
		erase := func(want int, last int64, names ...string) {
			t.Helper()
			n, err := s.Erase(ctx, "d1", id(1), 1, last, names...)
			ok(t, err)
			same(t, "erased", n, want)
		}
		entries := journal(t, s, "d1", id(1))
		left("d1", name, salt, renamed)
		erase(0, 3, "address")
		erase(1, 2, "name")
		erase(0, 1)
		left("d1", salt, renamed)
		erase(1, 3, "name", "address")
		left("d1", salt)
		erase(1, 3)
		erase(0, 3)
		left("d1")
		left("d2", name)
		same(t, "journal after erasure", journal(t, s, "d1", id(1)), entries)
		wantKind(t, commit(t, s, a)[0], store.Replayed) // repeating the command must not restore erased values
		left("d1")
	}},
	{Name: "an erasure spares the values of earlier and later entries", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		c := change("d1", id(1), 0, 4, cmd(1))
		texts := []string{"one", "two", "three", "four"}
		for i, text := range texts {
			c.Private = append(c.Private,
				store.PrivateValue{Seq: int64(i + 1), Name: "note", Salt: []byte{1}, Value: []byte(text)},
				store.PrivateValue{Seq: int64(i + 1), Name: "@find>note", Value: []byte(text)})
		}
		win(t, s, c)

		byName, err := s.Erase(ctx, "d1", id(1), 2, 2, "note")
		ok(t, err)
		unnamed, err := s.Erase(ctx, "d1", id(1), 3, 3)
		ok(t, err)
		same(t, "erased", []int{byName, unnamed}, []int{1, 1})

		left, err := store.PrivateOf(ctx, s, "d1", id(1))
		ok(t, err)
		for _, text := range texts {
			isKept := text == "one" || text == "four"
			isNote := func(v store.PrivateValue) bool { return v.Name == "note" && string(v.Value) == text }
			same(t, text+" is stored", slices.ContainsFunc(left, isNote), isKept)

			found, err := s.Search(ctx, "d1", text, 1)
			ok(t, err)
			same(t, text+" is found", len(found) == 1, isKept)
		}
	}},
	{Name: "a change that did not win leaves no private value", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1")
		win(t, s, change("d1", id(1), 0, 1, cmd(1)))
		stale := change("d1", id(1), 0, 1, cmd(2))
		stale.Private = []store.PrivateValue{{Seq: 1, Name: "name", Value: []byte("x")}}
		wantKind(t, commit(t, s, stale)[0], store.Conflict)
		for _, district := range []string{"d1", "nowhere"} {
			got, err := store.PrivateOf(ctx, s, district, id(1))
			ok(t, err)
			same(t, "private values", got, nil)
			n, err := s.Erase(ctx, district, uuid.New(), 1, 1)
			ok(t, err)
			same(t, "erased", n, 0)
		}
	}},
	{Name: "cases are found by a handle until it is erased", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		h, other := []byte("one applicant"), []byte("another")
		for i, c := range []struct {
			district, name string
			value          []byte
		}{
			{"d1", store.HandleName, h},
			{"d1", store.HandleName, other},
			{"d1", store.HandleName, h},
			{"d1", "name", h},
			{"d2", store.HandleName, h},
			{"d1", store.HandleName, h},
		} {
			a := change(c.district, id(i+1), 0, 1, cmd(i+1))
			a.Private = []store.PrivateValue{{Seq: 1, Name: c.name, Value: c.value}}
			win(t, s, a)
		}
		found := func(district string, handle []byte, limit int, want ...uuid.UUID) {
			t.Helper()
			got, err := s.CasesByHandle(ctx, district, handle, limit)
			ok(t, err)
			same(t, "cases", got, want)
		}
		found("d1", h, 10, id(6), id(3), id(1))
		found("d1", h, 2, id(6), id(3))
		found("d2", h, 10, id(5))
		found("d1", []byte("nobody"), 10)
		found("nowhere", h, 10)
		n, err := s.Erase(ctx, "d1", id(3), 1, 1, store.HandleName)
		ok(t, err)
		same(t, "erased", n, 1)
		found("d1", h, 10, id(6), id(1))
	}},
	{Name: "cases are found by a prefix of a value until it is erased", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		for i, c := range []struct{ district, name, value string }{
			{"d1", "@find>name", "nguyen van a"},
			{"d1", "@find>name", "nguyen thi b"},
			{"d1", "name", "nguyen"},
			{"d2", "@find>name", "nguyen van a"},
			{"d1", "@find<phone", "0912"},
		} {
			a := change(c.district, id(i+1), 0, 1, cmd(i+1))
			a.Private = []store.PrivateValue{{Seq: 1, Name: c.name, Value: []byte(c.value)}}
			if i == 1 {
				a.Private = append(a.Private,
					store.PrivateValue{Seq: 1, Name: "@find<name", Value: []byte("nguyen b")},
					store.PrivateValue{Seq: 1, Name: "name", Value: []byte("B")},
				)
			}
			win(t, s, a)
		}

		found := func(district, text string, limit int, want ...uuid.UUID) {
			t.Helper()
			got, err := s.Search(ctx, district, text, limit)
			ok(t, err)
			same(t, text, got, want)
		}
		found("d1", "nguyen", 9, id(2), id(1))
		found("d1", "nguyen", 1, id(2))
		found("d1", "nguyen van", 9, id(1))
		found("d2", "nguyen van a", 9, id(4))
		found("d1", "091", 9, id(5))
		found("d1", "van", 9)
		found("d1", "", 9)
		found("nowhere", "nguyen", 9)

		foundAny := func(texts []string, limit int, want ...uuid.UUID) {
			t.Helper()
			got, err := s.SearchAny(ctx, "d1", texts, limit)
			ok(t, err)
			slices.SortFunc(got, func(a, b uuid.UUID) int { return bytes.Compare(a[:], b[:]) })
			same(t, fmt.Sprint(texts), got, want)
		}
		foundAny([]string{"091", "nguyen van", "", "van"}, 9, id(1), id(5))
		foundAny([]string{"nguyen", "nguyen b"}, 9, id(1), id(2))
		foundAny([]string{"nguyen", "091"}, 1, id(2), id(5))
		foundAny(nil, 9)

		// The limit counts cases, not matching values.
		many := change("d1", id(6), 0, 1, cmd(6))
		for i := range 9 {
			value := store.PrivateValue{Seq: 1, Name: fmt.Sprint("@find>", i), Value: []byte("nguyen a")}
			many.Private = append(many.Private, value)
		}
		win(t, s, many)
		found("d1", "nguyen", 2, id(6), id(2))
		foundAny([]string{"nguyen"}, 2, id(2), id(6))

		// Erasing up to entry 0 must keep the values of entry 1, so the case is still found.
		_, err := s.Erase(ctx, "d1", id(6), 1, 0)
		ok(t, err)
		found("d1", "nguyen", 1, id(6))

		_, err = s.Erase(ctx, "d1", id(6), 1, 1)
		ok(t, err)
		n, err := s.Erase(ctx, "d1", id(2), 1, 1, "name")
		ok(t, err)
		same(t, "erased", n, 1)
		found("d1", "nguyen", 9, id(1))

		n, err = s.Erase(ctx, "d1", id(1), 1, 1)
		ok(t, err)
		same(t, "erased", n, 0)
		found("d1", "nguyen", 9)
	}},
	{Name: "each district has a secret of its own", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		a, err := s.Secret(ctx, "d1")
		ok(t, err)
		b, err := s.Secret(ctx, "d2")
		ok(t, err)
		if len(a) != 32 || len(b) != 32 || bytes.Equal(a, b) || bytes.Equal(a, make([]byte, 32)) {
			t.Errorf("secrets %x and %x", a, b)
		}
		win(t, s, change("d1", id(1), 0, 1, cmd(1)))
		ok(t, s.Append(ctx, "d1", 1, []store.ConfigLogRecord{record(2, hour(3))}))
		again, err := s.Secret(ctx, "d1")
		ok(t, err)
		same(t, "the secret later", again, a)
		_, err = s.Secret(ctx, "nowhere")
		wantError(t, err, store.ErrNotFound)
	}},
	{Name: "a district without an entry can be given another secret", Run: func(t testing.TB, s store.Store) {
		enrol(t, s, "d1", "d2")
		theirs, err := s.Secret(ctx, "d2")
		ok(t, err)
		ok(t, s.SetSecret(ctx, "d1", theirs))
		win(t, s, change("d1", id(1), 0, 1, cmd(1)))
		wantError(t, s.SetSecret(ctx, "d1", bytes.Repeat([]byte{7}, 32)), store.ErrConflict)
		got, err := s.Secret(ctx, "d1")
		ok(t, err)
		same(t, "the secret", got, theirs)
		wantError(t, s.SetSecret(ctx, "nowhere", theirs), store.ErrNotFound)
		wantError(t, s.SetSecret(ctx, "d2", theirs[:31]), store.ErrInvalid)
	}},
}

// sampleDefinition returns a procedure definition for tests. Its RulesHash and TextsHash are derived from the rules and
// texts parameters, which can be any strings.
func sampleDefinition(name, version, rules, texts, source string) store.Definition {
	return store.Definition{
		Procedure: name,
		Version:   version,
		RulesHash: fullHex(rules),
		TextsHash: fullHex(texts),
		Source:    []byte(source),
	}
}

var definitionChecks = []Check{
	{Name: "a definition that is already stored is skipped", Run: func(t testing.TB, s store.Store) {
		a := sampleDefinition("copy", "2026.1", "a", "w", "first")
		b := sampleDefinition("birth", "2026.1", "b", "w", "second")
		next := sampleDefinition("copy", "2026.2", "c", "w2", "third")
		ok(t, s.PutDefinitions(ctx, []store.Definition{a, b}))

		again := a
		again.Source = []byte("something else")
		ok(t, s.PutDefinitions(ctx, []store.Definition{again, next}))
		ok(t, s.PutDefinitions(ctx, nil))

		got, err := s.ListDefinitions(ctx, 0)
		ok(t, err)
		same(t, "definitions", got, []store.Definition{a, b, next})
		for after := range 5 {
			rest, err := s.ListDefinitions(ctx, after)
			ok(t, err)
			same(t, fmt.Sprintf("definitions after %d", after), rest, got[min(after, 3):])
		}
	}},
	{Name: "a version can get several texts only when it is first stored", Run: func(t testing.TB, s store.Store) {
		cheap := sampleDefinition("copy", "1", "a", "w", "cheap")
		dear := sampleDefinition("copy", "1", "a", "w2", "dear")
		free := sampleDefinition("copy", "1", "a", "w3", "free")
		ok(t, s.PutDefinitions(ctx, []store.Definition{cheap, dear, cheap}))
		ok(t, s.PutDefinitions(ctx, []store.Definition{dear}))
		wantError(t, s.PutDefinitions(ctx, []store.Definition{cheap, free}), store.ErrConflict)

		got, err := s.ListDefinitions(ctx, 0)
		ok(t, err)
		same(t, "definitions", got, []store.Definition{cheap, dear, cheap})
	}},
	{Name: "a procedure and version keeps its identity, and of several definitions all are kept or none", Run: func(t testing.TB, s store.Store) {
		a := sampleDefinition("copy", "1", "a", "w", "x")
		next := sampleDefinition("copy", "2", "b", "w", "x")
		otherRules := sampleDefinition("copy", "1", "c", "w", "x")
		ok(t, s.PutDefinitions(ctx, []store.Definition{a}))

		wantError(t, s.PutDefinitions(ctx, []store.Definition{next, otherRules}), store.ErrConflict)
		got, err := s.ListDefinitions(ctx, 0)
		ok(t, err)
		same(t, "definitions after a conflict", got, []store.Definition{a})

		ok(t, s.PutDefinitions(ctx, []store.Definition{a, next}))
		got, err = s.ListDefinitions(ctx, 0)
		ok(t, err)
		same(t, "definitions", got, []store.Definition{a, next})
	}},
	{Name: "a malformed definition is invalid", Run: func(t testing.TB, s store.Store) {
		good := sampleDefinition("copy", "1", "a", "w", "x")
		for _, spoil := range []func(*store.Definition){
			func(d *store.Definition) { d.Procedure = "" },
			func(d *store.Definition) { d.Version = "\x00" },
			func(d *store.Definition) { d.RulesHash = "ab" },
			func(d *store.Definition) { d.TextsHash = fullHex("w")[:63] + "Z" },
			func(d *store.Definition) { d.Source = nil },
		} {
			d := good
			spoil(&d)
			wantError(t, s.PutDefinitions(ctx, []store.Definition{good, d}), store.ErrInvalid)
		}
		other := good
		other.RulesHash = fullHex("b")
		wantError(t, s.PutDefinitions(ctx, []store.Definition{good, other}), store.ErrInvalid)
		got, err := s.ListDefinitions(ctx, 0)
		ok(t, err)
		same(t, "definitions", got, nil)
	}},
}

// RunAttachments tests that an implementation of [store.Attachments], the storage for uploaded files, behaves as that
// interface documents. The storage must be empty at the start.
func RunAttachments(t *testing.T, attachments store.Attachments) {
	scan := strings.Repeat("a1", 32)
	large := strings.Repeat("b2", 32)
	absent := strings.Repeat("c3", 32)
	soon := time.Now().Add(time.Minute)

	wantUnattached(t, attachments, soon)
	_, err := attachments.Open(ctx, scan)
	wantError(t, err, store.ErrNotFound)

	putAttachment(t, attachments, scan, "scan")
	putAttachment(t, attachments, large, strings.Repeat("long", 1<<18))
	putAttachment(t, attachments, scan, "scan") // a retry after a lost response
	wantAttachment(t, attachments, scan, "scan", false)
	wantUnattached(t, attachments, soon, scan, large)
	wantUnattached(t, attachments, soon.Add(-time.Hour))

	// Seeking must work in both directions, because a download reads the start of a file and may then ask for any
	// range.
	file, err := attachments.Open(ctx, large)
	ok(t, err)
	for _, offset := range []int64{0, 1<<20 - 4, 0, 1 << 19} {
		word := make([]byte, 4)
		_, err = file.Seek(offset, io.SeekStart)
		ok(t, err)
		_, err = io.ReadFull(file, word)
		ok(t, err)
		same(t, "a range", string(word), "long")
	}

	size, err := file.Seek(0, io.SeekEnd)
	ok(t, errors.Join(err, file.Close()))
	same(t, "the end", size, file.Size)

	ok(t, attachments.Attach(ctx, scan))
	ok(t, attachments.Attach(ctx, scan))
	wantAttachment(t, attachments, scan, "scan", true)
	wantUnattached(t, attachments, soon, large)
	wantError(t, attachments.Attach(ctx, absent), store.ErrNotFound)

	// An interrupted upload must leave no file. Neither must an upload whose name is a path.
	torn := errors.New("the line was cut")
	err = attachments.Put(ctx, func(w io.Writer) (string, error) {
		_, err := io.WriteString(w, "half")
		ok(t, err)
		return absent, torn
	})
	wantError(t, err, torn)

	err = attachments.Put(ctx, func(io.Writer) (string, error) { return "../../" + absent, nil })
	wantError(t, err, store.ErrInvalid)
	_, err = attachments.Open(ctx, "../"+absent)
	wantError(t, err, store.ErrInvalid)
	wantUnattached(t, attachments, soon, large)

	for _, name := range []string{scan, large, absent} {
		ok(t, attachments.Remove(ctx, name))
		_, err = attachments.Open(ctx, name)
		wantError(t, err, store.ErrNotFound)
	}
	wantUnattached(t, attachments, soon)
}

// putAttachment stores an uploaded file with the given name and text, and fails the test on an error.
func putAttachment(t *testing.T, attachments store.Attachments, name, text string) {
	t.Helper()
	ok(t, attachments.Put(ctx, func(w io.Writer) (string, error) {
		_, err := io.WriteString(w, text)
		return name, err
	}))
}

// wantAttachment fails the test unless the named file has the given content and Attached flag, and was stored within
// the last minute.
func wantAttachment(t *testing.T, attachments store.Attachments, name, text string, isAttached bool) {
	t.Helper()
	got, err := attachments.Open(ctx, name)
	ok(t, err)
	defer got.Close()

	read, err := io.ReadAll(got)
	ok(t, err)

	hasText := string(read) == text && got.Size == int64(len(text))
	if !hasText || got.Attached != isAttached || time.Since(got.Stored) > time.Minute {
		t.Errorf("%.4s is %q, %+v", name, read, got)
	}
}

// wantUnattached fails the test unless attachments.Unattached returns exactly the names in want. These are the files
// that were stored before the given time and that no case refers to.
func wantUnattached(t *testing.T, attachments store.Attachments, before time.Time, want ...string) {
	t.Helper()
	got, err := attachments.Unattached(ctx, before)
	ok(t, err)
	same(t, "new attachments", got, want)
}

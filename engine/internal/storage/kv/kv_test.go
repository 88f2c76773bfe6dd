package kv

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine/store"
)

// storedKinds lists the kinds of item that existing databases contain. Their tables must keep these names.
var storedKinds = strings.Fields(`alert attachment-mark child clock dead-letter draft invitation keys metadata
	name notification-choice parked password pending-notification plan rejecter reserved-service restore revision seal
	seen sent session setup setup-lease subscribed subscriptions-changed task token told tree webhook`)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// filled returns a store in which the districts a and b have an item with each of the names. They have these items in
// each of storedKinds, and in one kind that no table declares.
func filled(t *testing.T, names ...string) store.Items {
	s := memory.New(memory.Config{})
	for _, kind := range append(slices.Clone(storedKinds), "undeclared") {
		for _, name := range names {
			item := []store.Item{{Kind: kind, Name: name, Value: []byte("1")}}
			must(t, errors.Join(s.PutItems(t.Context(), "a", item), s.PutItems(t.Context(), "b", item)))
		}
	}
	return s
}

// keys returns DISTRICT/KIND/NAME for each item of a store.
func keys(t *testing.T, s store.Items) (all []string) {
	items, err := s.Items(t.Context(), "", "")
	must(t, err)
	for _, item := range items {
		all = append(all, item.District+"/"+item.Kind+"/"+item.Name)
	}
	return all
}

// lacking returns the keys in before that the store no longer has, joined by spaces.
func lacking(t *testing.T, s store.Items, before []string) string {
	left := keys(t, s)
	return strings.Join(slices.DeleteFunc(slices.Clone(before), func(key string) bool { return slices.Contains(left, key) }), " ")
}

func TestEveryStoredItemKindHasDeclaredTable(t *testing.T) {
	for _, kind := range storedKinds {
		if _, ok := tableOf(kind); !ok {
			t.Errorf("no table has the kind %q", kind)
		}
	}
}

func TestDeclareRequiresCopyRuleErasureRuleAndUniqueKind(t *testing.T) {
	for _, faulty := range []Table{{"new", 0, Nobody}, {"new", Never, 0}, {"plan", Never, Nobody}} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%+v was declared", faulty)
				}
			}()
			declare(faulty.kind, faulty.copy, faulty.erasureRule)
		}()
	}
}

func TestWriteRefusesItemOfUndeclaredKind(t *testing.T) {
	s := memory.New(memory.Config{})
	err := Write(t.Context(), s, "a", Name.JSON("an", "An"), store.Item{Kind: "undeclared", Value: []byte("1")})
	if left := keys(t, s); !errors.Is(err, store.ErrInvalid) || len(left) > 0 {
		t.Errorf("stored %v: %v", left, err)
	}
}

func TestReadingItemWithInvalidJSONReturnsCorruptErrorNamingItem(t *testing.T) {
	ctx, s := t.Context(), memory.New(memory.Config{})
	must(t, Sent.PutBytes(ctx, s, "a", "case", []byte("{")))
	_, found, getErr := Get[int](ctx, s, Sent, "a", "case")
	_, allErr := All[int](ctx, s, Sent, "")
	for _, err := range []error{getErr, allErr} {
		if corrupt, ok := errors.AsType[*store.CorruptError](err); found || !ok || corrupt.District != "a" || !strings.Contains(err.Error(), "sent case") {
			t.Errorf("found is %v: %v", found, err)
		}
	}
}

func TestBackupsAndAuditCopiesContainOnlyPermittedTables(t *testing.T) {
	s := filled(t, "", "x")
	copyOf := func(districts []string, forAudit bool) store.Items {
		snapshot, err := ReadSnapshot(t.Context(), s, districts, forAudit)
		to := memory.New(memory.Config{})
		must(t, errors.Join(err, snapshot.CopyTo(t.Context(), to)))
		return to
	}
	const omitted = "a/attachment-mark/ a/attachment-mark/x a/restore/ a/restore/x"
	whole := copyOf(nil, false)
	if got := lacking(t, whole, keys(t, s)); got != omitted+" "+strings.ReplaceAll(omitted, "a/", "b/") {
		t.Errorf("a backup lacks %s", got)
	}
	ofA := slices.DeleteFunc(keys(t, whole), func(key string) bool { return !strings.HasPrefix(key, "a/") })
	if got := keys(t, copyOf([]string{"a"}, false)); !slices.Equal(got, ofA) {
		t.Errorf("a district's backup has %v", got)
	}
	if got := strings.Join(keys(t, copyOf([]string{"a"}, true)), " "); got != "a/child/ a/child/x" {
		t.Errorf("an audit copy has %s", got)
	}
}

func TestClearDeletesAllItemsOfOneDistrictExceptThoseInExemptTable(t *testing.T) {
	s := filled(t, "x")
	want := slices.DeleteFunc(keys(t, s), func(key string) bool { return strings.HasPrefix(key, "a/") && key != "a/child/x" })
	must(t, Clear(t.Context(), s, "a", Child))
	if got := keys(t, s); !slices.Equal(got, want) {
		t.Errorf("left: %v", got)
	}
}

func TestEraseOfficerFollowsEachTablesErasureRule(t *testing.T) {
	ctx, s := t.Context(), filled(t, "", "an", "binh")
	before, inPlan := keys(t, s), false
	erasers := map[Table]Eraser{Plan: func() (bool, error) { return inPlan, nil }, Alert: func() (bool, error) { return false, nil }}
	if _, err := EraseOfficer(ctx, s, []string{"a"}, "an", nil); !errors.Is(err, store.ErrInvalid) {
		t.Error("without an eraser:", err)
	}
	for _, inPlan = range []bool{false, true} {
		if found, err := EraseOfficer(ctx, s, []string{"a"}, "nobody", erasers); err != nil || found != inPlan || lacking(t, s, before) != "" {
			t.Errorf("an officer without a name: found is %v, deleted %q, %v", found, lacking(t, s, before), err)
		}
	}
	inPlan = false
	found, err := EraseOfficer(ctx, s, []string{"a"}, "an", erasers)
	if got := lacking(t, s, before); err != nil || !found || got != "a/dead-letter/an a/metadata/ a/notification-choice/an" {
		t.Errorf("found is %v, deleted %q, %v", found, got, err)
	}
}

func TestEraseCaseDeletesOnlyItsDrafts(t *testing.T) {
	id := uuid.New()
	s := filled(t, id.String()+"/an/sign", uuid.NewString()+"/an/sign")
	before := keys(t, s)
	must(t, EraseCase(t.Context(), s, store.Key{District: "a", Case: id}))
	if got := lacking(t, s, before); got != "a/draft/"+id.String()+"/an/sign" {
		t.Errorf("deleted %q", got)
	}
}

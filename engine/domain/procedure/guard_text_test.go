package procedure

import "testing"

// An event or a state may have the name of a field, whose type says nothing about their counts.
func TestGuardTextDoesNotConfuseCountWithFieldOfSameName(t *testing.T) {
	def := permit()
	def.Data = append(def.Data, Field{Name: "sign", Title: t2("Size of the sign"), Type: Decimal})
	c := &compiler{def: def, children: func(string) *Definition { return consultation() }}
	c.guards = newGuardEnv(def, c.children)

	for source, want := range map[string]string{
		"count.sign > 2":  "the number of “Sign” is over 2",
		"visits.sign > 2": "the number of “Sign” is over 2",
		"data.sign > 2":   "size of the sign is over 2",
	} {
		guard := c.buildGuard("at", source)
		if len(c.diagnostics) > 0 {
			t.Fatalf("faults of buildGuard(%q) = %v; want none", source, c.diagnostics)
		}
		if got := guard.Text().EN; got != want {
			t.Errorf("%s: %q, want %q", source, got, want)
		}
	}
}

// has() asks whether a field is given, and not what its value is.
func TestGuardTextDescribesHasAsPresenceNotValue(t *testing.T) {
	def := permit()
	c := &compiler{def: def, children: func(string) *Definition { return consultation() }}
	c.guards = newGuardEnv(def, c.children)

	const source = "has(data.area_note) == true"
	guard := c.buildGuard("at", source)
	if len(c.diagnostics) > 0 {
		t.Fatalf("faults of buildGuard(%q) = %v; want none", source, c.diagnostics)
	}
	if got := guard.Text().EN; got != source {
		t.Errorf("%q, want the source", got)
	}
}

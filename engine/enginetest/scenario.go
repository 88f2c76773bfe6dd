package enginetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
)

// Config supplies the data that a scenario's folder does not contain.
type Config struct {
	// Procedures finds the shipped procedures.
	Procedures func(name string) ([]byte, error)
	// Calendars finds base calendars.
	Calendars func(name string) (*calendar.Calendar, error)
	// Indicators is as in [engine.Config].
	Indicators func() (*finding.Framework, error)
}

// Run runs the scenario in a folder and returns its text with the results regenerated. An
// error names the line that could not be run. A refusal is a result, not an error.
func Run(ctx context.Context, dir string, s Config) (text []byte, err error) {
	script, err := os.ReadFile(filepath.Join(dir, "scenario.txt"))
	if err != nil {
		return nil, err
	}
	r, err := newRunner(ctx, dir, script, s)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	for i, text := range strings.Split(strings.TrimRight(string(script), "\n"), "\n") {
		if strings.HasPrefix(text, "  ") {
			continue
		}
		r.out.WriteString(text + "\n")
		if strings.TrimSpace(text) == "" || strings.HasPrefix(text, "#") {
			continue
		}
		l, err := parseLine(text, r.calendar.Zone())
		if err != nil {
			return nil, fmt.Errorf("%s/scenario.txt:%d: %w", dir, i+1, err)
		}
		if err := r.runLine(ctx, l); err != nil {
			return nil, fmt.Errorf("%s/scenario.txt:%d: %w", dir, i+1, err)
		}
	}
	return r.out.Bytes(), r.audit(ctx)
}

// runner is the state of a running scenario.
type runner struct {
	dir      string
	store    store.Store
	engine   *engine.Engine
	client   *engine.Client // the operator, in English
	district string
	calendar *calendar.Calendar
	out      bytes.Buffer
	asleep   bool
	logs     []logCursor // in the order in which the districts were loaded

	cases []*namedCase // in the order they were opened
}

// logCursor is how far the log of a district has been printed.
type logCursor struct {
	district string
	seen     int64
}

// namedCase is a case with its name in the scenario.
type namedCase struct {
	name, id, district string
	isOpened           bool // its first entry is written; a requested child may never get one
}

func newRunner(ctx context.Context, dir string, script []byte, s Config) (*runner, error) {
	r := &runner{dir: dir, store: memory.New(memory.Config{Virtual: true})}
	var err error
	r.engine, err = engine.Open(ctx, engine.Config{
		Store: r.store, Procedures: s.Procedures, Calendars: s.Calendars, Indicators: s.Indicators, Random: &fixedRandom{},
	})
	if err != nil {
		return nil, err
	}
	r.client = r.engine.Operator().In(i18n.EN)
	file, err := os.ReadFile(filepath.Join(dir, "district.yaml"))
	if errors.Is(err, os.ErrNotExist) {
		file, err = defaultDistrictFile(dir, script, s.Procedures)
	}
	if err != nil {
		return nil, err
	}
	// Load the district before the first date of any scenario.
	if err := r.store.Advance(ctx, time.Date(2020, 1, 1, 17, 0, 0, 0, time.UTC)); err != nil {
		return nil, err
	}
	return r, r.loadDistrict(ctx, "district.yaml", file)
}

// defaultDistrictFile generates a district for the procedures in dir and the shipped ones that the script opens.
func defaultDistrictFile(dir string, script []byte, load func(string) ([]byte, error)) ([]byte, error) {
	defs, err := readDefinitions(dir)
	if err != nil {
		return nil, err
	}
	defs, err = withShipped(defs, script, load)
	if err != nil {
		return nil, err
	}
	return districtFile(defs), nil
}

// loadDistrict loads a district file. New cases are opened in its district.
func (r *runner) loadDistrict(ctx context.Context, name string, file []byte) error {
	beside := func(procedure string) ([]byte, error) {
		return os.ReadFile(filepath.Join(r.dir, filepath.Dir(name), procedure+".yaml"))
	}
	result, err := admin.For(r.client).LoadDistrict(ctx, engine.File{Name: name, Text: file, Beside: beside}, admin.LoadOptions{})
	if err != nil {
		return err
	}
	loaded := &result.Districts[0]
	for _, w := range loaded.Warnings {
		if r.district != "" { // warnings about the first file are not printed
			fmt.Fprintf(&r.out, "  warning: %s\n", w)
		}
	}
	if !slices.ContainsFunc(r.logs, func(l logCursor) bool { return l.district == loaded.District }) {
		r.logs = append(r.logs, logCursor{district: loaded.District})
	}
	r.district = loaded.District
	r.calendar, err = r.client.Within(r.district).Calendar(ctx, "")
	return err
}

// load loads another district file from the scenario's folder.
func (r *runner) load(ctx context.Context, name string) error {
	file, err := os.ReadFile(filepath.Join(r.dir, name))
	if err != nil {
		return err
	}
	return r.loadDistrict(ctx, name, file)
}

// readDefinitions parses the procedures in a folder, sorted by file name.
func readDefinitions(dir string) ([]*procedure.Definition, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err != nil {
		return nil, err
	}
	var defs []*procedure.Definition
	for _, name := range files {
		b, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		d, _, faults := source.Parse(filepath.Base(name), b)
		if err := faults.Err(); err != nil {
			return nil, err
		}
		defs = append(defs, d)
	}
	return defs, nil
}

// withShipped adds the shipped procedures that a script opens and its folder lacks, and
// those of their children.
func withShipped(defs []*procedure.Definition, script []byte, load func(string) ([]byte, error)) ([]*procedure.Definition, error) {
	var names []string
	for text := range strings.SplitSeq(string(script), "\n") {
		l, err := parseLine(text, calendar.Zone{})
		if err == nil && l.verb == "open" && l.actor != "" && len(l.args) > 0 {
			names = append(names, l.args[0])
		}
	}
	for len(names) > 0 {
		name := names[0]
		names = names[1:]
		if slices.ContainsFunc(defs, func(d *procedure.Definition) bool { return d.Name == name }) {
			continue
		}
		b, err := load(name)
		if err != nil {
			return nil, err
		}
		d, _, faults := source.Parse(name+".yaml", b)
		if err := faults.Err(); err != nil {
			return nil, err
		}
		defs = append(defs, d)
		for _, s := range d.States {
			for _, ch := range s.Opens {
				if ch.Procedure != "" { // an opinion has no file
					names = append(names, ch.Procedure)
				}
			}
		}
	}
	return defs, nil
}

// fixedRandom is a repeatable source of randomness, so that a scenario always prints the same.
type fixedRandom struct{ n uint64 }

func (c *fixedRandom) Read(b []byte) (int, error) {
	for i := range b {
		c.n = c.n*6364136223846793005 + 1442695040888963407
		b[i] = byte(c.n >> 33)
	}
	return len(b), nil
}

// line is one command of a scenario.
type line struct {
	at       time.Time // zero for a line without an instant
	verb     string    // an event, or sweep, load, show, charge, findings, asleep, awake
	actor    string    // "" for the scenario's own verbs
	caseName string    // @CASE without the @
	args     []string
}

const (
	dayLayout  = "02/01/2006"
	timeLayout = "15:04:05.999999"
)

func parseLine(text string, zone calendar.Zone) (line, error) {
	words, err := splitWords(text)
	if err != nil {
		return line{}, err
	}
	var l line
	if len(words) >= 3 {
		if at, ok := parseInstant(words[0], words[1], zone); ok {
			l.at, words = at, words[2:]
		}
	}
	if !l.at.IsZero() && words[0] != "sweep" && words[0] != "load" {
		l.actor, words = words[0], words[1:]
	}
	if len(words) == 0 {
		return line{}, fmt.Errorf("no event")
	}
	l.verb, words = words[0], words[1:]
	for _, w := range words {
		if name, ok := strings.CutPrefix(w, "@"); ok {
			l.caseName = name
		} else {
			l.args = append(l.args, w)
		}
	}
	return l, nil
}

// parseInstant parses a local date and time.
func parseInstant(day, clock string, zone calendar.Zone) (time.Time, bool) {
	if strings.Count(clock, ":") == 1 {
		clock += ":00"
	}
	t, err := time.Parse(dayLayout+" "+timeLayout, day+" "+clock)
	if err != nil {
		return t, false
	}
	return calendar.ParseInstant(t.Format("2006-01-02T"+timeLayout), zone)
}

// splitWords splits a line at spaces outside double quotes, and drops the quotes.
func splitWords(s string) (words []string, err error) {
	var word strings.Builder
	quoted, started := false, false
	for _, r := range s {
		switch {
		case r == '"':
			quoted, started = !quoted, true
		case r == ' ' && !quoted:
			if started {
				words = append(words, word.String())
			}
			word.Reset()
			started = false
		default:
			word.WriteRune(r)
			started = true
		}
	}
	if quoted {
		return nil, fmt.Errorf("a quotation mark is not closed")
	}
	if started {
		words = append(words, word.String())
	}
	return words, nil
}

// districtFile returns a district file in which every role of the procedures has its own unit.
// A role that owns a child case requested at another role is bound to that role's unit instead.
func districtFile(defs []*procedure.Definition) []byte {
	names := allRoles(defs)
	hosts := hostUnits(defs)
	var units, bindings strings.Builder
	for _, r := range names {
		if len(hosts[r]) > 0 {
			fmt.Fprintf(&bindings, "  %s: [%s]\n", r, strings.Join(hosts[r], ", "))
			continue
		}
		u := unitOf(r)
		held := []string{r}
		for _, other := range names {
			if slices.Contains(hosts[other], u) {
				held = append(held, other)
			}
		}
		list := strings.Join(held, ", ")
		//i18n:keep sample
		fmt.Fprintf(&units, "  %s: {title: Đơn vị %s | Unit %s, level: commune, head: %s, officers: {%s: [%s], %s-2: [%s]}}\n",
			u, u, u, u, u, list, u, list)
		fmt.Fprintf(&bindings, "  %s: [%s]\n", r, u)
	}
	var b strings.Builder
	b.WriteString("language: 1\ndistrict: mau\ncalendar: vietnam\nunits:\n" + units.String() + "roles:\n" + bindings.String() + "procedures:\n")
	for _, d := range defs {
		fmt.Fprintf(&b, "  %s: {version: %d}\n", d.Name, d.Version)
	}
	return []byte(b.String())
}

// allRoles returns the sorted roles of all procedures.
func allRoles(defs []*procedure.Definition) []string {
	var names []string
	for _, d := range defs {
		for _, r := range d.Roles {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hostUnits returns the units of each role that owns a child case requested at another role.
func hostUnits(defs []*procedure.Definition) map[string][]string {
	hosts := map[string][]string{}
	for _, d := range defs {
		for _, s := range d.States {
			for _, ch := range s.Opens {
				for _, role := range ownerRoles(defs, ch.Procedure) {
					if u := unitOf(ch.At); ch.At != "" && unitOf(role) != u && !slices.Contains(hosts[role], u) {
						hosts[role] = append(hosts[role], u)
					}
				}
			}
		}
	}
	return hosts
}

func ownerRoles(defs []*procedure.Definition, name string) (roles []string) {
	for _, d := range defs {
		for _, s := range d.States {
			if d.Name == name && s.Owner != "" {
				roles = append(roles, s.Owner)
			}
		}
	}
	return roles
}

// unitOf returns the name of a role's own unit.
func unitOf(role string) string { return strings.NewReplacer("_", "-", "@", "-").Replace(role) }

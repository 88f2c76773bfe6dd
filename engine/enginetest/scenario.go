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
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
)

// Config is what a scenario takes from outside.
type Config struct {
	// Procedures finds shipped procedures that do not stand in the folder.
	Procedures func(name string) ([]byte, error)
	// Calendars finds base calendars.
	Calendars func(name string) (*calendar.Calendar, error)
	// Indicators finds indicator frameworks.
	Indicators func(name string) (*finding.Framework, error)
}

// Run plays the scenario of a folder and returns its text with the answers
// written anew. An error means that the scenario could not be played, with the
// number of the line; a refusal is an answer and no error.
func Run(ctx context.Context, dir string, s Config) (text []byte, err error) {
	script, err := os.ReadFile(filepath.Join(dir, "scenario.txt"))
	if err != nil {
		return nil, err
	}
	p, err := newRunner(ctx, dir, script, s)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	for i, text := range strings.Split(strings.TrimRight(string(script), "\n"), "\n") {
		if strings.HasPrefix(text, "  ") {
			continue
		}
		p.out.WriteString(text + "\n")
		if strings.TrimSpace(text) == "" || strings.HasPrefix(text, "#") {
			continue
		}
		l, err := parseLine(i+1, text)
		if err == nil {
			err = p.runLine(ctx, l)
		}
		if err != nil {
			return nil, fmt.Errorf("%s/scenario.txt:%d: %w", dir, i+1, err)
		}
	}
	return p.out.Bytes(), p.audit(ctx)
}

// runner is one scenario under way.
type runner struct {
	dir      string
	engine   *engine.Engine
	district string
	calendar *calendar.Calendar
	out      bytes.Buffer
	asleep   bool
	logs     []logCursor // of the districts, in the order they were loaded

	cases []*namedCase // in the order they were opened
}

// logCursor is a district's, shown up to a position.
type logCursor struct {
	district string
	seen     int64
}

// namedCase is a case that takes part.
type namedCase struct{ name, id, district string }

func newRunner(ctx context.Context, dir string, script []byte, s Config) (*runner, error) {
	p, st := &runner{dir: dir}, memory.New(memory.Config{Virtual: true})
	var err error
	p.engine, err = engine.Open(ctx, engine.Config{
		Store: st, Procedures: s.Procedures, Calendars: s.Calendars, Indicators: s.Indicators, Random: &fixedRandom{},
	})
	if err != nil {
		return nil, err
	}
	file, err := os.ReadFile(filepath.Join(dir, "district.yaml"))
	if errors.Is(err, os.ErrNotExist) {
		var defs []*procedure.Definition
		if defs, err = readDefinitions(dir); err == nil {
			defs, err = withShipped(defs, script, s.Procedures)
		}
		if err == nil {
			file = districtFile(defs)
		}
	}
	if err != nil {
		return nil, err
	}
	// The district is known from before every scenario.
	if err := st.Advance(ctx, time.Date(2020, 1, 1, 17, 0, 0, 0, time.UTC)); err != nil {
		return nil, err
	}
	return p, p.loadDistrict(ctx, "district.yaml", file)
}

// loadDistrict brings a file of the district into force.
func (p *runner) loadDistrict(ctx context.Context, name string, file []byte) error {
	loaded, err := p.engine.Load(ctx, name, file, p.lookup)
	if err != nil {
		return err
	}
	for _, w := range loaded.Warnings {
		if p.district != "" { // of the first one no scenario speaks
			fmt.Fprintf(&p.out, "  warning: %s\n", w.Text().EN)
		}
	}
	if !slices.ContainsFunc(p.logs, func(l logCursor) bool { return l.district == loaded.District }) {
		p.logs = append(p.logs, logCursor{district: loaded.District})
	}
	d, err := p.engine.District(ctx, loaded.District)
	p.district, p.calendar = d.Name, d.Calendar
	return err
}

// lookup finds a procedure in the scenario's folder.
func (p *runner) lookup(name string) ([]byte, error) {
	return os.ReadFile(filepath.Join(p.dir, name+".yaml"))
}

// load brings another file of the district into force.
func (p *runner) load(ctx context.Context, name string) error {
	file, err := os.ReadFile(filepath.Join(p.dir, name))
	if err == nil {
		err = p.loadDistrict(ctx, name, file)
	}
	return err
}

// readDefinitions reads the procedures of a folder, sorted by file name.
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

// withShipped adds the shipped procedures that a script opens and its folder
// does not have, and those that they open in turn.
func withShipped(defs []*procedure.Definition, script []byte, load func(string) ([]byte, error)) ([]*procedure.Definition, error) {
	var names []string
	for i, text := range strings.Split(string(script), "\n") {
		l, err := parseLine(i+1, text)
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
				names = append(names, ch.Procedure)
			}
		}
	}
	return defs, nil
}

// fixedRandom is randomness that repeats: what a scenario prints is the same for
// ever.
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
	number   int       // its number in the file, from 1
	at       time.Time // zero where the command has no instant
	verb     string    // actor's event, or sweep, load, show, charge, asleep, awake
	actor    string    // the actor, "" for the scenario's own verbs
	caseName string    // @CASE, without the sign
	args     []string
}

const (
	dayLayout  = "02/01/2006"
	timeLayout = "15:04:05.999999"
)

// parseLine reads a command.
func parseLine(n int, text string) (line, error) {
	words, err := splitWords(text)
	if err != nil {
		return line{}, err
	}
	l := line{number: n}
	if len(words) >= 3 {
		if at, ok := parseInstant(words[0], words[1]); ok {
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

// parseInstant reads a local date and time.
func parseInstant(day, clock string) (time.Time, bool) {
	if strings.Count(clock, ":") == 1 {
		clock += ":00"
	}
	t, err := time.ParseInLocation(dayLayout+" "+timeLayout, day+" "+clock, local)
	return t.UTC(), err == nil
}

// splitWords cuts a line at blanks outside double quotes, which it drops.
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

// districtFile writes the file of a district in which every role of the procedures
// has a unit of its own. A role that owns a child ordered at some role is bound
// to that role's unit instead.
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
		fmt.Fprintf(&units, "  %s: {title: Đơn vị %s | Unit %s, level: commune, head: %s, officers: {%s: [%s], %s-2: [%s]}}\n", u, u, u, u, u, list, u, list)
		fmt.Fprintf(&bindings, "  %s: [%s]\n", r, u)
	}
	var b strings.Builder
	b.WriteString("language: 1\ndistrict: mau\ncalendar: vietnam\nunits:\n" + units.String() + "roles:\n" + bindings.String() + "procedures:\n")
	for _, d := range defs {
		fmt.Fprintf(&b, "  %s: {version: %d}\n", d.Name, d.Version)
	}
	return []byte(b.String())
}

// allRoles lists the roles of all procedures, sorted.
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

// hostUnits says, for each owner role of a child ordered at a role, in which units
// it sits. A role that the parent knows itself keeps its own unit.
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

// unitOf is the name of the unit that a role is bound to.
func unitOf(role string) string { return strings.ReplaceAll(role, "_", "-") }

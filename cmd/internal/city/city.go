package city

import (
	"cmp"
	"container/heap"
	"context"
	"crypto/sha256"
	"embed"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/casefile"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/organisation"
	"github.com/motcua/motcua/engine/procedure"
	"github.com/motcua/motcua/engine/procedure/source"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// Config says what a city is made of.
type Config struct {
	// Store needs a virtual clock that has not started.
	Store store.Store
	// Papers may be nil; then papers are not kept.
	Papers store.Papers
	// Procedures returns the file of a procedure by name. The default is the shipped catalogue.
	Procedures func(name string) ([]byte, error)
	// Seed chooses one of the many stories that could happen.
	Seed uint64
	// Weeks is the length of the simulation, from Start.
	Weeks int
	// Rate is in how many of a hundred cases somebody misbehaves, at most 50: in
	// as many somebody only seems to. Only, if set, is the one indicator that
	// looks for it.
	Rate int
	Only string
	// ControlRate is in how many of a hundred cases somebody only seems to misbehave, if
	// that is more. With a Rate of 0 everybody is honest.
	ControlRate int
	// Daily is how many cases a district gets on an open day, on average. 0: 3.
	Daily int
	// Contact has applicants say where they live and how to reach them, for the receipt.
	Contact bool
	// Progress, if set, hears how many of the days have passed.
	Progress func(day int)
	// Pace, if set, is called before what happens at an instant: it returns when
	// that may happen. Its error ends the story.
	Pace func(ctx context.Context, at time.Time) error
}

// File is the file of a district. One that is Quiet takes in no cases: it is
// there to answer others, or for one habit or upheaval: see Offices and Upheavals.
type File struct {
	Name  string
	Text  []byte
	Quiet bool

	role string // the indicator of the habit, or the name of the disruption, that the district is made for
	// setUp schedules a workload in place of the usual one. It is a function so that a program that asks for no such districts does
	// not link their code.
	setUp func(*district)
}

// Stats is what the engine answered.
type Stats struct {
	Accepted int
	// Refused counts refusals by their code.
	Refused map[casefile.Code]int
}

// City is a city under simulation. It is not safe for concurrent use.
type City struct {
	Config
	// Engine is the engine that the city drives. Its ids and salts derive from the seed.
	Engine *engine.Engine

	framework *finding.Framework // the standard indicators
	rng       *rand.Rand         // of what happens now
	districts []*district        // in the order of the files
	models    map[string]*model
	queue     eventQueue
	processes []*process
	deck      []*scenario // to be drawn
	labels    []Label
	lastSweep time.Time
	now       time.Time
	stats     Stats
	// applicants is how many there were.
	applicants int

	ctx     context.Context // of Live, while it plays
	err     error           // what ended the story before its time
	closing bool            // everybody is asked what they have not done yet
}

// New publishes the procedures that the districts run and loads the districts.
func New(ctx context.Context, config Config, files []File) (*City, error) {
	config.Daily = cmp.Or(config.Daily, 3)
	if config.Procedures == nil {
		config.Procedures = procedures.Load
	}
	c := &City{Config: config, rng: newRand(config.Seed, 0), models: map[string]*model{}, stats: Stats{Refused: map[casefile.Code]int{}}}
	var err error
	if c.framework, err = procedures.Framework(""); err != nil {
		return nil, err
	}
	key := sha256.Sum256([]byte("ids and salts of seed " + strconv.FormatUint(c.Seed, 10)))
	c.Engine, err = engine.Open(ctx, engine.Config{
		Store: c.Store, Papers: c.Papers, Random: &lockedReader{from: rand.NewChaCha8(key)},
		Procedures: c.Procedures, Calendars: procedures.Calendar, Indicators: procedures.Framework,
	})
	if err != nil {
		return nil, err
	}
	parsed := make([]*organisation.File, len(files))
	for i, f := range files {
		d := source.District(f.Name, f.Text)
		if err := d.Faults().Err(); err != nil {
			return nil, err
		}
		parsed[i] = d.File
		for _, p := range parsed[i].Procedures {
			if err := c.publish(ctx, p.Name); err != nil {
				return nil, err
			}
		}
	}
	for i, f := range files {
		if _, err := c.Engine.Load(ctx, f.Name, f.Text, nil); err != nil {
			return nil, err
		}
		d := &district{city: c, name: parsed[i].District, quiet: f.Quiet, role: f.role, setUp: f.setUp, text: string(f.Text), file: parsed[i]}
		if err := d.refresh(ctx); err != nil {
			return nil, err
		}
		c.districts = append(c.districts, d)
	}
	return c, nil
}

// newRand is one of the rows of random numbers that belong to a seed.
func newRand(seed, row uint64) *rand.Rand {
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], seed)
	binary.LittleEndian.PutUint64(key[8:], row)
	return rand.New(rand.NewChaCha8(key))
}

// End is when the story ends: the last Friday, 15:00 local.
func (c *City) End() time.Time {
	return Start.AddDate(0, 0, 7*c.Weeks-3).Add(15 * time.Hour)
}

// sweepInterval is how much time passes at most between two sweeps.
const sweepInterval = 30 * time.Minute

// Run plays the whole story, in the order of time.
func (c *City) Run(ctx context.Context) (Stats, error) {
	c.ctx = ctx
	defer func() {
		for _, p := range c.processes {
			p.stop()
		}
	}()
	shared := c.rng
	for i, d := range c.districts {
		if d.setUp != nil {
			c.rng = newRand(c.Seed, uint64(i)) // a stream of its own, so that adding the district changes no other
			d.setUp(d)
			continue
		}
		c.rng = shared
		c.scheduleArrivals(d)
		c.scheduleStaffChanges(d)
	}
	for day := range 7 * c.Weeks {
		c.scheduleSweeps(day)
	}
	for c.err == nil && c.queue.Len() > 0 {
		next := heap.Pop(&c.queue).(event)
		if next.at.After(c.End()) {
			break
		}
		c.now = later(c.now, next.at)
		if c.Progress != nil {
			c.Progress(int(c.now.Sub(Start) / (24 * time.Hour)))
		}
		c.rng = next.rng
		if c.Pace != nil {
			c.err = c.Pace(ctx, c.now)
		}
		if c.err == nil && c.now.Sub(c.lastSweep) >= sweepInterval {
			c.err = c.sweep()
		}
		if c.err == nil {
			next.run()
		}
	}
	if c.err != nil {
		return c.stats, c.err
	}
	return c.stats, c.finish()
}

// finish ends the story at an instant: who sleeps says what they have not done.
func (c *City) finish() error {
	c.now, c.closing = c.End(), true
	if err := c.sweep(); err != nil {
		return err
	}
	for _, p := range c.processes {
		p.next()
	}
	if c.err == nil {
		c.err = c.Engine.Settle(c.ctx) // whoever looks now asks the summaries
	}
	return c.err
}

// scheduleSweeps plans those after the hours at which most dues fall.
func (c *City) scheduleSweeps(day int) {
	for _, minute := range []int{1, 12*60 + 1, 17*60 + 1} {
		at := Start.AddDate(0, 0, day).Add(time.Duration(minute) * time.Minute)
		c.schedule(at, func() {
			if !c.lastSweep.Equal(c.now) {
				c.err = c.sweep()
			}
		})
	}
}

// sweep moves the clock and lets the engine do what is due.
func (c *City) sweep() error {
	c.lastSweep = c.now
	return c.Engine.Advance(c.ctx, c.now)
}

// send sends a command and reports the refusal, if the answer was no.
func (c *City) send(send func() (engine.Answer, error)) (engine.Answer, *casefile.Refusal, error) {
	answer, err := send()
	if refused, ok := errors.AsType[*engine.RefusedError](err); ok {
		c.stats.Refused[refused.Refusal.Code]++
		return answer, refused.Refusal, nil
	}
	if err == nil {
		c.stats.Accepted++
	}
	return answer, nil, err
}

// chance is true p times in a hundred.
func (c *City) chance(p int) bool { return c.rng.IntN(100) < p }

// between is a number from low to high, both included.
func (c *City) between(low, high int) int {
	if high <= low {
		return low
	}
	return low + c.rng.IntN(high-low+1)
}

// pick chooses from a list that is not empty.
func pick[T any](c *City, list []T) T { return list[c.rng.IntN(len(list))] }

func shuffle[T any](c *City, list []T) {
	c.rng.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
}

// event is something that is to happen at an instant.
type event struct {
	at  time.Time
	seq int // the order of planning, for one instant
	rng *rand.Rand
	run func()
}

// eventQueue is a heap of jobs, the earliest first.
type eventQueue struct {
	events    []event
	scheduled int
}

func (a *eventQueue) Len() int      { return len(a.events) }
func (a *eventQueue) Swap(i, j int) { a.events[i], a.events[j] = a.events[j], a.events[i] }
func (a *eventQueue) Push(x any)    { a.events = append(a.events, x.(event)) }

func (a *eventQueue) Less(i, j int) bool {
	return cmp.Or(a.events[i].at.Compare(a.events[j].at), cmp.Compare(a.events[i].seq, a.events[j].seq)) < 0
}

func (a *eventQueue) Pop() any {
	last := len(a.events) - 1
	e := a.events[last]
	a.events = a.events[:last]
	return e
}

// schedule puts a job on the agenda, now at the earliest. It goes on with the luck of
// whoever plans it.
func (c *City) schedule(at time.Time, do func()) {
	c.queue.scheduled++
	heap.Push(&c.queue, event{later(at, c.now), c.queue.scheduled, c.rng, do})
}

// model is a procedure as the people of the city read it.
type model struct {
	*procedure.Machine
	order map[string]int // place of each state in its file: clerks write the usual way first
}

// publish reads a procedure and gives it to the engine, once.
func (c *City) publish(ctx context.Context, name string) error {
	if c.models[name] != nil {
		return nil
	}
	text, err := c.Procedures(name)
	if err != nil {
		return err
	}
	if _, err := c.Engine.Publish(ctx, c.Procedures, engine.File{Name: name + ".yaml", Text: text}); err != nil {
		return err
	}
	m, def, faults := source.Procedure(name+".yaml", text, c.Procedures)
	if m == nil {
		return faults.Err()
	}
	b := &model{m, map[string]int{}}
	for i, s := range def.States {
		b.order[s.Name] = i
	}
	c.models[name] = b
	return nil
}

// isTopLevel reports whether people, and not a parent case, open it.
func (m *model) isTopLevel() bool { return !slices.Equal(m.Open.By, []string{procedure.ByParent}) }

// frequency is how often it is filed, next to others: what is quickly done is
// asked for most.
func (m *model) frequency() int {
	often := 1
	for _, k := range m.Clocks {
		for _, l := range k.Within.Limits {
			often = max(often, limitFrequency(l.Limit))
		}
	}
	return often
}

func limitFrequency(l procedure.Limit) int {
	switch {
	case l.Until != "":
		return 4
	case l.Unit == calendar.SameDay:
		return 6
	case l.Unit == calendar.WorkingDay && l.N <= 5:
		return 4
	case l.Unit == calendar.WorkingDay && l.N <= 15:
		return 3
	}
	return 1
}

// target is where a move most likely leads: the first state of its branches
// after the present one, else the first of all; "" when it stays.
func (m *model) target(mv *procedure.Move, from string) string {
	best := ""
	for i := range mv.Branches {
		to := mv.Branches[i].To
		if to == "" {
			continue
		}
		if best == "" || m.direction(best, from) < m.direction(to, from) {
			best = to
		}
	}
	return best
}

// The directions of a move, from the worst to the best.
const (
	toFailure = iota // to a final state other than done
	backward         // to the same state or an earlier one
	onward           // to a later state that is open or done
)

func (m *model) direction(to, from string) int {
	switch s := m.State(to); {
	case s.Final() && s.Outcome != procedure.Done:
		return toFailure
	case m.order[to] <= m.order[from]:
		return backward
	}
	return onward
}

// anyMove reports whether any move of any state matches.
func (m *model) anyMove(matches func(*procedure.State, *procedure.Move) bool) bool {
	return slices.ContainsFunc(m.States, func(s *procedure.State) bool {
		return slices.ContainsFunc(s.Moves, func(mv *procedure.Move) bool { return matches(s, mv) })
	})
}

//go:embed world/*.yaml
var world embed.FS

// World returns the file of a procedure from world/, or else from the shipped catalogue. Use it as Config.Procedures
// with [ScenarioDistrict], [HabitDistricts] and [DisruptedDistricts].
func World(name string) ([]byte, error) {
	if text, err := world.ReadFile("world/" + name + ".yaml"); err == nil {
		return text, nil
	}
	return procedures.Load(name)
}

// ScenarioDistrict returns the district in which every scenario is feasible.
func ScenarioDistrict() File { return worldFile("thanh-pho-mo-phong") }

func worldFile(district string) File {
	text, err := World(district)
	if err != nil {
		panic(err) // the file is embedded
	}
	return File{Name: district + ".yaml", Text: text}
}

// Start is 30 November 2026, 00:00 in Viet Nam, on which stories begin: in the
// weeks that follow, officers of the sample districts are on leave and offices
// close.
var Start = time.Date(2026, 11, 29, 17, 0, 0, 0, time.UTC)

// SampleDistricts are the files of so many districts: those that ship, then copies of
// them under new names. Those that ship are always there, as they ask each
// other; beyond n they are Quiet.
func SampleDistricts(n int) ([]File, error) {
	samples := procedures.Districts()
	var files []File
	for i := range max(n, len(samples)) {
		name := samples[i%len(samples)]
		text, err := procedures.District(name)
		if err != nil {
			return nil, err
		}
		if round := i / len(samples); round > 0 {
			text, name = numberedCopy(text, name, strconv.Itoa(round+1))
		}
		files = append(files, File{Name: name + ".yaml", Text: text, Quiet: i >= n})
	}
	return files, nil
}

// numberedCopy is the file of a district with a number behind its name and title.
func numberedCopy(text []byte, name, n string) ([]byte, string) {
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		if line == "district: "+name {
			lines[i] += "-" + n
		} else if strings.HasPrefix(line, "title: ") {
			lines[i] = strings.ReplaceAll(line, " |", " "+n+" |") + " " + n
		}
	}
	return []byte(strings.Join(lines, "\n")), name + "-" + n
}

// lockedReader is a reader for several at a time: visitors and the city's own people.
type lockedReader struct {
	mu   sync.Mutex
	from io.Reader
}

func (r *lockedReader) Read(b []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.from.Read(b)
}

// Nobody of these names exists; they only show that none reaches a journal.
var (
	surnames    = []string{"Nguyễn", "Trần", "Lê", "Phạm", "Hoàng", "Phan", "Vũ", "Đặng", "Bùi", "Đỗ", "Hồ", "Ngô"}
	middleNames = []string{"Văn", "Thị", "Minh", "Thu", "Đức", "Ngọc", "Quang", "Thanh"}
	givenNames  = []string{"An", "Bình", "Chi", "Dung", "Giang", "Hà", "Khánh", "Lan", "Mai", "Nam", "Oanh", "Phúc", "Sơn", "Tâm", "Uyên", "Vinh"}
)

// reasons are what people write when they must say why.
var reasons = []string{
	"Thiếu giấy tờ", "Thông tin chưa khớp", "Cần xác minh thêm", "Không thuộc thẩm quyền của đơn vị",
	"Việc phức tạp, cần thêm thời gian", "Dự thảo chưa đạt", "Theo đề nghị của người nộp",
}

// newApplicant makes up somebody who never applied before.
func (c *City) newApplicant() string {
	c.applicants++
	return fmt.Sprintf("%s, %012d", c.randomName(), c.applicants)
}

// contact is what the last applicant says for the receipt. It needs no luck, so it changes
// no story.
func (c *City) contact(name string) string {
	n := c.applicants
	switch name {
	case procedure.Address:
		return fmt.Sprintf("%d phố %s", 1+n*7%180, givenNames[n%len(givenNames)])
	case procedure.Phone:
		return fmt.Sprintf("0900 %03d %03d", n/1000%1000, n%1000)
	}
	return []string{"desk", "post", "desk", "online"}[n%4]
}

// randomName makes up a name.
func (c *City) randomName() string {
	return pick(c, surnames) + " " + pick(c, middleNames) + " " + pick(c, givenNames)
}

// What a deed must go beyond stands in the framework of indicators: whoever
// plans one crosses it by a margin, whoever is careful stays away from it.

// workingDay is the length of a working day in minutes.
const workingDay = 8 * 60

// margin is how far from a limit of time nobody can doubt on which side of it
// something is, in working minutes.
const margin = 60

// parameter is the value of an indicator's parameter, "" for none.
func (c *City) parameter(indicator, name string) string {
	if x := c.framework.Indicator(indicator); x != nil {
		for _, p := range x.Parameters {
			if p.Name == name {
				return p.Value
			}
		}
	}
	return ""
}

// intParameter is a parameter that counts, or something else if there is none.
func (c *City) intParameter(indicator, name string, otherwise int) int {
	if n, err := strconv.Atoi(strings.TrimSuffix(c.parameter(indicator, name), "%")); err == nil {
		return n
	}
	return otherwise
}

// limitEnd is when a limit that is an indicator's parameter has run since an
// instant, but for pauses; false when there is none.
func (p *process) limitEnd(indicator, name string, since time.Time, pauses ...calendar.Pause) (time.Time, bool) {
	limit, err := calendar.ParseLimit(p.city.parameter(indicator, name))
	if err != nil {
		return time.Time{}, false
	}
	at, _, err := p.cal.Due(limit, since, pauses)
	return at, err == nil
}

// later is the later of two instants.
func later(a, b time.Time) time.Time {
	if a.Before(b) {
		return b
	}
	return a
}

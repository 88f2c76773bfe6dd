package stories

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/procedures"
)

// A player runs one story on an engine of its own.
type player struct {
	engine *engine.Engine
	cases  map[string]caseRef // by their names in the story, such as "a" and "a2"
	// wardAdditions is the text that the story has appended to ward.yaml so far.
	wardAdditions string
}

type caseRef struct{ district, number string }

// play runs a story, and returns its cases and their requests to other offices, as they stand after the last step.
func play(t *testing.T, s story) (cases, requests []view.CaseDetail) {
	ctx := t.Context()
	store := memory.New(memory.Config{Virtual: true})
	defer store.Close()

	eng, err := engine.Open(ctx, engine.Config{
		Store:          store,
		DiscardUploads: true,
		Calendars:      procedures.Calendar,
		Builtins:       engine.AllBuiltins(),
		Language:       i18n.EN,
	})
	if err != nil {
		t.Fatal(err)
	}
	p := &player{engine: eng, cases: map[string]caseRef{}}

	if err := eng.Advance(ctx, firstDay.AddDate(0, -1, 0)); err != nil {
		t.Fatal(err)
	}
	if err := p.loadDistricts(ctx, "", "dept", "ward", "wardb"); err != nil {
		t.Fatal(err)
	}

	for _, next := range s.steps {
		if err := p.run(ctx, next); err != nil {
			t.Errorf("%s: %v", next.position, err)
			return nil, nil
		}
	}

	for _, name := range slices.Sorted(maps.Keys(p.cases)) {
		c, err := p.show(ctx, p.cases[name])
		if err != nil {
			t.Fatalf("%s: case %s: %v", s.name, name, err)
		}
		cases = append(cases, c)

		for _, child := range c.Children {
			request, err := p.show(ctx, caseRef{child.District, child.Number})
			if errors.Is(err, errs.ErrNotFound) { // the other office never opened it
				continue
			}
			if err != nil {
				t.Fatalf("%s: request %s: %v", s.name, child.Number, err)
			}
			requests = append(requests, request)
		}
	}
	return cases, requests
}

func readConfig(name string) ([]byte, error) {
	return os.ReadFile(filepath.Join("testdata", "config", name+".yaml"))
}

// loadDistricts loads the files of the districts in the name of an officer, who may be "".
func (p *player) loadDistricts(ctx context.Context, officer string, districts ...string) error {
	var files []source.File
	for _, district := range districts {
		text, err := readConfig(district)
		if err != nil {
			return err
		}
		if district == "ward" {
			text = append(text, p.wardAdditions...)
		}
		files = append(files, source.File{Name: district + ".yaml", Text: text, Beside: readConfig})
	}

	_, err := admin.For(p.engine.Operator()).LoadDistricts(ctx, files, admin.LoadOptions{By: officer})
	return err
}

// run advances the clock to the time of a step, and carries the step out.
func (p *player) run(ctx context.Context, s step) error {
	if err := p.engine.Advance(ctx, s.at); err != nil {
		return err
	}

	if procedure, ok := strings.CutPrefix(s.event, "open:"); ok {
		return p.open(ctx, s, procedure)
	}
	if s.event == "load" {
		p.wardAdditions += strings.Join(s.args, " ") + "\n"
		return p.loadDistricts(ctx, s.actor, "ward")
	}
	return p.do(ctx, s)
}

// open opens a case, with defaults for the input that the step leaves out. It never sets Opening.Follows.
func (p *player) open(ctx context.Context, s step, procedure string) error {
	district := "ward"
	if s.actor == "bem" {
		district = "wardb"
	}
	client := p.engine.Operator().InDistrict(district)

	args := s.args
	addDefault := func(prefix string, flags ...string) {
		if !slices.ContainsFunc(s.args, func(arg string) bool { return strings.HasPrefix(arg, prefix) }) {
			args = slices.Concat(args, flags)
		}
	}
	addDefault("application=", "--on-paper", "application")
	addDefault("--applicant", "--applicant", "001099000001", "--set", "applicant_name=Nguyen Van A")
	if procedure == "l" {
		addDefault("plan=", "--doc", "plan=v1.pdf")
		addDefault("complex=", "--set", "complex=false")
	}

	input, err := parseFlags(ctx, client, args)
	if err != nil {
		return err
	}
	applicant, _ := input[keyApplicant].(string)
	delete(input, keyApplicant)

	result, err := client.OpenCase(ctx, engine.Opening{
		Procedure: procedure,
		Applicant: applicant,
		Command:   engine.Command{Actor: s.actor, Input: input},
	})
	if err != nil {
		return err
	}
	p.cases[s.address] = caseRef{result.District, result.Number}
	return nil
}

// do sends a command to an existing case or request.
func (p *player) do(ctx context.Context, s step) error {
	ref, err := p.resolve(ctx, s.address)
	if err != nil {
		return err
	}
	client := p.engine.Operator().InDistrict(ref.district)

	cmd, err := parseCommand(ctx, client, s)
	if err != nil {
		return err
	}
	if s.actor == engine.ActorProgram { // a program must say which version of the case it has seen
		c, err := p.show(ctx, ref)
		if err != nil {
			return err
		}
		cmd.IfMatch = c.ETag
	}
	_, err = client.Do(ctx, ref.number, cmd)
	if cmd.Event == engine.ExtendRequest && errors.Is(err, errs.ErrRefused) {
		// Like "motcua case request --due", make a new request if there is no open request to extend.
		cmd.Event = engine.AskRequest
		_, err = client.Do(ctx, ref.number, cmd)
	}
	if err != nil {
		return err
	}

	// Deliver the requests, answers and transfers that the command has sent to other offices.
	if err := p.engine.RunOnce(ctx); err != nil {
		return err
	}
	if cmd.Event == engine.Transfer {
		return p.nameSuccessor(ctx, s.address)
	}
	return nil
}

// nameSuccessor names the case that a transfer has opened: "a2" follows "a", and "a3" follows "a2".
func (p *player) nameSuccessor(ctx context.Context, name string) error {
	c, err := p.show(ctx, p.cases[name])
	if err != nil {
		return err
	}
	successor := c.TransferredTo
	if successor == nil || successor.Number == "" { // the other district has refused to open a case
		return nil
	}

	n, err := strconv.Atoi(cmp.Or(name[1:], "1"))
	if err != nil {
		return err
	}
	p.cases[name[:1]+strconv.Itoa(n+1)] = caseRef{successor.District, successor.Number}
	return nil
}

// resolve finds a case "a", its latest request "a@", its first request "a@1", or its latest request of a name,
// "a@fire".
func (p *player) resolve(ctx context.Context, address string) (caseRef, error) {
	name, request, isRequest := strings.Cut(address, "@")
	ref, ok := p.cases[name]
	if !ok {
		return caseRef{}, fmt.Errorf("no case %s", name)
	}
	if !isRequest {
		return ref, nil
	}

	c, err := p.show(ctx, ref)
	if err != nil {
		return caseRef{}, err
	}
	for i, child := range slices.Backward(c.Children) {
		if request == "" || request == child.Name || request == strconv.Itoa(i+1) {
			return caseRef{child.District, child.Number}, nil
		}
	}
	return caseRef{}, fmt.Errorf("no request %s", address)
}

func (p *player) show(ctx context.Context, ref caseRef) (view.CaseDetail, error) {
	return p.engine.Operator().InDistrict(ref.district).Case(ctx, ref.number)
}

// parseCommand converts a step to a command for an existing case.
func parseCommand(ctx context.Context, client *engine.Client, s step) (engine.Command, error) {
	args := s.args
	if s.event == "!request" { // the first argument is the office that is asked
		args = slices.Concat([]string{"--request"}, args)
	}
	input, err := parseFlags(ctx, client, args)
	if err != nil {
		return engine.Command{}, err
	}

	cmd := engine.Command{Event: s.event, Actor: s.actor, Input: input}
	switch s.event {
	case "!request":
		cmd.Event = engine.ExtendRequest
	case "!confirm":
		cmd.Event = engine.Confirm
	case "!correct":
		cmd.Event = engine.Correct
		if input[engine.KeyStated] != nil {
			cmd.Event = engine.ReceivedEarlier
		}
	}
	return cmd, nil
}

// keyApplicant holds the value of --applicant, until open moves it from the input to the opening.
const keyApplicant = "applicant"

// inputKeys has the input key of each flag that takes a plain value.
var inputKeys = map[string]string{
	"--applicant": keyApplicant,
	"--due":       engine.KeyDue,
	"--item":      engine.KeyItems,
	"--officer":   engine.KeyOfficer,
	"--reason":    engine.KeyReason,
	"--received":  engine.KeyStated,
	"--request":   engine.KeyRequest,
	"--unit":      engine.KeyUnit,
}

// parseFlags converts flags to the input of a command. For each --doc, it uploads a made-up file through client.
func parseFlags(ctx context.Context, client *engine.Client, args []string) (map[string]any, error) {
	if len(args)%2 != 0 {
		return nil, errors.New("each flag needs one value")
	}

	input := map[string]any{}
	for pair := range slices.Chunk(args, 2) {
		flag, value := pair[0], pair[1]
		switch flag {
		case "--set":
			key, text, _ := strings.Cut(value, "=")
			input[key] = text
			if key == engine.KeyLacks {
				input[key] = strings.Split(text, ",")
			}
		case "--on-paper":
			input[value] = engine.OnPaper
		case "--doc":
			document, file, _ := strings.Cut(value, "=")
			attachment, err := client.Upload(ctx, strings.NewReader("%PDF-1.4\n"+file))
			if err != nil {
				return nil, err
			}
			input[document] = attachment.ID
		default:
			key, ok := inputKeys[flag]
			if !ok {
				return nil, fmt.Errorf("unknown flag %s", flag)
			}
			input[key] = value
		}
	}
	return input, nil
}

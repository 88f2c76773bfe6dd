package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/motcua/motcua/cmd/internal/city"
	"github.com/motcua/motcua/procedures"
)

// The busy ward of the demo, and the procedure whose newest open case the reads ask about.
const (
	sampleWard      = "phuong-hoan-kiem"
	sampleProcedure = "house-construction-permit"
)

// The size of the city to which a backlog is added.
const (
	fewestWeeks = 5
	mostWards   = 130
)

// sampleCity is one of the databases on which the reads are measured.
type sampleCity struct {
	program, folder string
	cases           int
	busiest         string // the procedure whose own pages are measured
	// values lists each placeholder in the name of a read, followed by its value.
	values []string
}

// sampleCase holds the members of a case's JSON that the reads need.
type sampleCase struct {
	Number string
	Seq    int
}

// openSampleCity returns the database that size describes. It creates the database in opts.Reads,
// unless an earlier run has left it there.
func openSampleCity(ctx context.Context, opts Options, size ReadsDatabase) (*sampleCity, error) {
	root, err := filepath.Abs(opts.Reads)
	if err != nil {
		return nil, err
	}
	demo := &sampleCity{program: opts.Program, folder: filepath.Join(root, fmt.Sprintf("%d-weeks", size.Weeks))}
	err = demo.createOnce(func(c *sampleCity) error {
		return c.run(ctx, nil, "demo", "--districts", "1", "--weeks", strconv.Itoa(size.Weeks))
	})
	if err != nil {
		return nil, err
	}

	town, err := demo.extend(fmt.Sprintf("-%d-wards", size.Wards), func(c *sampleCity) error {
		return c.growTo(ctx, size.Wards)
	})
	if err != nil {
		return nil, err
	}
	town.busiest = sampleProcedure

	if size.Backlog > 0 {
		town, err = town.extend(fmt.Sprintf("-%d-backlog", size.Backlog), func(c *sampleCity) error {
			return c.addBacklog(ctx, size.Backlog)
		})
		if err != nil {
			return nil, err
		}
		town.busiest = backlogProcedure
	}
	return town, town.findValues(ctx)
}

// extend returns a copy of c to which add has been applied. The name of its folder ends in suffix.
func (c *sampleCity) extend(suffix string, add func(*sampleCity) error) (*sampleCity, error) {
	extended := &sampleCity{program: c.program, folder: c.folder + suffix}
	return extended, extended.createOnce(func(partial *sampleCity) error {
		if err := os.CopyFS(partial.folder, os.DirFS(c.folder)); err != nil {
			return err
		}
		return add(partial)
	})
}

// createOnce creates c.folder, unless it exists. fill works in a temporary folder, so that an interrupted run leaves no
// half-filled database for the next run to measure.
func (c *sampleCity) createOnce(fill func(*sampleCity) error) error {
	if _, err := os.Stat(c.folder); err == nil {
		return nil
	}
	partial := &sampleCity{program: c.program, folder: c.folder + ".partial"}
	if err := errors.Join(os.RemoveAll(partial.folder), os.MkdirAll(partial.folder, 0o700)); err != nil {
		return err
	}
	if err := fill(partial); err != nil {
		return err
	}
	return os.Rename(partial.folder, c.folder)
}

// growTo adds wards with staff, procedures and a few cases, until the province has the given number. It then adds an
// entry to the sample case, and afterwards changes the configuration of every ward, because a view of that entry must
// then find out what the configuration was.
func (c *sampleCity) growTo(ctx context.Context, wards int) error {
	files, err := city.DemoDistricts(wards)
	if err != nil {
		return err
	}
	load := []string{"district", "load", "--yes"}
	added := files[1+len(procedures.Wards()) : len(files)-1] // the province comes first, and the land office last
	for _, file := range added {
		load = append(load, filepath.Join(c.folder, file.Name))
		if err := os.WriteFile(load[len(load)-1], file.Text, 0o600); err != nil {
			return err
		}
	}
	if len(added) > 0 {
		if err := c.run(ctx, nil, load...); err != nil {
			return err
		}
	}
	var ids []string
	for _, file := range files[1 : len(files)-1] {
		ids = append(ids, strings.TrimSuffix(file.Name, ".yaml"))
	}
	others := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return id == sampleWard })
	if err := c.openInWards(ctx, others); err != nil {
		return err
	}

	newest, now, err := c.newestCase(ctx)
	if err != nil {
		return err
	}
	if err := c.run(ctx, nil, "case", "do", newest.Number, "note", "--as", "anh", "--reason", "Seen"); err != nil {
		return err
	}
	day := now.AddDate(0, 0, 88).Format(time.DateOnly) // a Tuesday, and too late to move a due date
	closure := []string{"district", "close", "--yes", "--on", day, "--reason", "Storm"}
	return c.run(ctx, nil, append(closure, ids...)...)
}

// newestCase returns the newest case of sampleProcedure that is being appraised, and so has a receipt. It also returns
// the time of the database's virtual clock.
func (c *sampleCity) newestCase(ctx context.Context) (newest sampleCase, now time.Time, err error) {
	var list struct {
		Cases []sampleCase
		AsOf  struct{ At time.Time } `json:"as_of"`
	}
	err = c.run(ctx, &list, "case", "list", "--district", sampleWard, "--procedure", sampleProcedure,
		"--state", "check", "--order", "-opened", "--limit", "1")
	if err != nil {
		return newest, now, err
	}
	if len(list.Cases) == 0 {
		return newest, now, fmt.Errorf("no case of %s is being appraised", sampleProcedure)
	}
	return newest, list.AsOf.At, c.run(ctx, &newest, "case", "show", list.Cases[0].Number)
}

// findValues sets c.cases and c.values.
func (c *sampleCity) findValues(ctx context.Context) error {
	newest, now, err := c.newestCase(ctx)
	if err != nil {
		return err
	}
	var all struct{ Cases int }
	if err := c.run(ctx, &all, "report", "overview"); err != nil {
		return err
	}
	var receipt struct{ Code string }
	if err := c.run(ctx, &receipt, "case", "slip", newest.Number, "receipt"); err != nil {
		return err
	}

	c.cases = all.Cases
	c.values = []string{
		"{$}", "", "{district}", sampleWard, "{case}", newest.Number, "{entry}", strconv.Itoa(newest.Seq),
		"{code}", receipt.Code, "documents/{name}", "documents/application", "{name}", c.busiest,
		"{procedure}", sampleProcedure, "{officer}", "thuy", "{db}", c.db(),
		"{year}", now.Format("2006"), "{month}", now.AddDate(0, 0, -now.Day()).Format("2006-01"),
		"{earlier}", now.AddDate(0, 0, -7).Format(time.DateOnly),
	}
	return nil
}

// fill replaces the placeholders in text with their values.
func (c *sampleCity) fill(text string) string { return strings.NewReplacer(c.values...).Replace(text) }

func (c *sampleCity) db() string { return filepath.Join(c.folder, "motcua.db") }

// run runs the program on the database. If doc is not nil, it receives the program's JSON output.
func (c *sampleCity) run(ctx context.Context, doc any, args ...string) error {
	var out bytes.Buffer
	cmd := c.command(ctx, slices.Concat(args, []string{"--json"}))
	cmd.Stdout = &out
	if err := runCommand(cmd); err != nil {
		return fmt.Errorf("%s %s: %w", args[0], args[1], err)
	}
	if doc == nil {
		return nil
	}
	return json.Unmarshal(out.Bytes(), doc)
}

func (c *sampleCity) command(ctx context.Context, args []string) *exec.Cmd {
	return exec.CommandContext(ctx, c.program, slices.Concat(args, []string{"--db", c.db()})...)
}

// runCommand runs cmd. If it fails, the error includes what it wrote to standard error.
func runCommand(cmd *exec.Cmd) error {
	var message bytes.Buffer
	cmd.Stderr = &message
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%w: %s", err, bytes.TrimSpace(message.Bytes()))
	}
	return nil
}

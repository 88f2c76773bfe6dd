package main

import (
	"bufio"
	"encoding/csv"
	"encoding/json"
	"io"

	"github.com/motcua/motcua/adapters/eventlog"
	"github.com/motcua/motcua/adapters/eventlog/figures"
	"github.com/motcua/motcua/cmd/internal/cli"
)

// caseRows writes a row for each case in each reading, all of one reading
// before those of the next. A log is read once and its cases are not held, so
// each reading has a temporary file of its own until the end.
type caseRows struct {
	file  string
	names []string
	parts []cli.Spool
	rows  []*csv.Writer
}

// newCaseRows is nil when no file is asked for.
func newCaseRows(file string, readings []eventlog.UnitRule) (*caseRows, error) {
	if file == "" {
		return nil, nil
	}
	c := &caseRows{file: file}
	for _, r := range readings {
		f, err := cli.NewSpool()
		if err != nil {
			c.discard()
			return nil, err
		}
		c.names, c.parts, c.rows = append(c.names, r.Name), append(c.parts, f), append(c.rows, csv.NewWriter(f))
	}
	return c, nil
}

// add writes one row.
func (c *caseRows) add(r int, row figures.Row) error {
	return cli.WriteError(c.file, c.rows[r].Write(row.Cells(c.names[r])))
}

// finish makes the file that was asked for; without rows it has a header only.
func (c *caseRows) finish(rows bool) error {
	if c == nil {
		return nil
	}
	f, err := cli.NewOutput(c.file)
	if err != nil {
		return err
	}
	defer f.Discard()
	_, err = io.WriteString(f, figures.RowHeader)
	for i := 0; rows && err == nil && i < len(c.parts); i++ {
		err = c.join(f, i)
	}
	if err == nil {
		err = f.Finish()
	}
	return cli.WriteError(c.file, err)
}

// join appends the rows of one reading.
func (c *caseRows) join(to io.Writer, part int) error {
	c.rows[part].Flush()
	if err := c.rows[part].Error(); err != nil {
		return err
	}
	if _, err := c.parts[part].Seek(0, io.SeekStart); err != nil {
		return err
	}
	_, err := io.Copy(to, c.parts[part])
	return err
}

// discard takes the temporary files away.
func (c *caseRows) discard() {
	if c == nil {
		return
	}
	for _, f := range c.parts {
		f.Discard()
	}
}

// findingLines writes findings as they are made, one JSON object a line.
type findingLines struct {
	file string
	out  *cli.Output
	b    *bufio.Writer
	json *json.Encoder
}

// newFindingLines is nil when no file is asked for.
func newFindingLines(file string) (*findingLines, error) {
	if file == "" {
		return nil, nil
	}
	out, err := cli.NewOutput(file)
	if err != nil {
		return nil, err
	}
	l := &findingLines{file: file, out: out, b: bufio.NewWriter(out)}
	l.json = json.NewEncoder(l.b)
	l.json.SetEscapeHTML(false)
	return l, nil
}

func (l *findingLines) add(f figures.Finding) error { return cli.WriteError(l.file, l.json.Encode(f)) }

// finish puts the file in its place.
func (l *findingLines) finish() error {
	if l == nil {
		return nil
	}
	err := l.b.Flush()
	if err == nil {
		err = l.out.Finish()
	}
	return cli.WriteError(l.file, err)
}

// discard takes away what is not finished.
func (l *findingLines) discard() {
	if l != nil {
		l.out.Discard()
	}
}

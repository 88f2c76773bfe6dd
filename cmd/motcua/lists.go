package main

import (
	"fmt"
	"time"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/cmd/internal/listfile"
	"github.com/motcua/motcua/cmd/internal/today"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/view"
)

// listReader reads the lists of official systems for `today` and for dropped files.
type listReader struct {
	*app
	explain          bool
	columns          []string
	isOutputReserved bool // standard output is a page or a message, which an explanation would spoil
}

func (r *listReader) addFlags(f cli.Flags) {
	f.Add(&r.explain, "--explain", "Show how each column is interpreted")
	f.Add(&r.columns, "--column HEADING=MEANING", "Set the meaning of a column, and save it next to the lists (repeatable)")
}

// readDailyReport analyses lists as of an instant or a date, or of the latest list if now is "".
func (r *listReader) readDailyReport(names []string, now string) (*today.Report, error) {
	// The lists come from the official systems of Viet Nam, and there is no district to name another calendar.
	cal, err := loadCalendar("vietnam")
	if err != nil {
		return nil, err
	}

	var at time.Time
	day, isDate := calendar.ParseTypedDate(now)
	if isDate {
		// A date alone stands for the time at which that day's list is taken to have been made.
		at = today.ListTime(cal, day)
	} else if now != "" {
		if at, err = view.ParseInstant(now, cal.Zone()); err != nil {
			return nil, err
		}
		day = cal.DateOf(at)
	}

	folder, err := r.read(names, day)
	if err != nil {
		return nil, err
	}
	framework, err := report.Framework("lists")
	if err != nil {
		return nil, err
	}
	return folder.Report(cal, framework, at)
}

// read reads the named lists up to a day, or all of them if day is 0, and prints notes about them on standard error.
// After a successful read it tries to save any --column settings next to them. Without names it reads the whole sample.
func (r *listReader) read(names []string, day calendar.Date) (folder *listfile.Folder, err error) {
	corrections := listfile.Corrections{}
	for _, column := range r.columns {
		if err := corrections.Add(column); err != nil {
			return nil, err
		}
	}

	if len(names) == 0 {
		folder, err = listfile.Sample()
	} else {
		folder, err = listfile.Open(names, day, corrections)
	}
	if folder == nil {
		return nil, err
	}

	// Open returns the folder together with an error if no file of the latest day is a list. The explanation and the
	// notes are printed then too, because they help the user to see what is wrong.
	if r.explain {
		out := r.Out
		// The explanation must not spoil JSON, a page or a message on standard output.
		if r.JSON || r.isOutputReserved {
			out = r.Err
		}
		fmt.Fprintln(out, folder.Explain(r.Lang))
	}
	for _, note := range folder.Notes(err) {
		fmt.Fprintf(r.Err, "motcua: %s\n", note.In(r.Lang))
	}
	if err != nil {
		return nil, err
	}

	if len(corrections) > 0 {
		r.saveCorrections(corrections, names)
	}
	return folder, nil
}

// saveCorrections saves column corrections next to the lists. A failure is only a warning.
func (r *listReader) saveCorrections(corrections listfile.Corrections, names []string) {
	for _, name := range names {
		file, err := corrections.Save(name)
		if err != nil {
			fmt.Fprintf(r.Err, "motcua: %s: %v\n", r.Say("cannot save the column settings"), err)
			continue
		}
		fmt.Fprintf(r.Err, "motcua: %s %s\n", r.Say("saved the column settings in"), file)
	}
}

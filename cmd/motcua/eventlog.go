package main

import (
	"errors"
	"io"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/i18n"
)

// eventLogCmd groups the commands for event logs of other systems.
func eventLogCmd(app *app) *cobra.Command {
	return cli.Group("eventlog", app.Say("Analyse and check event logs of other systems"),
		logAnalyseCmd(app), logCheckCmd(app))
}

// readLog calls read with the content of a log while a bar shows the progress. It adds the file's name to an error of
// read, unless that is a [cli.ExitError], which has its own message and exit status.
func (a *app) readLog(file, activity string, read func(io.Reader) error) error {
	in, size, err := a.OpenInput(file)
	if err != nil {
		return err
	}
	defer in.Close()

	bar := a.ByteProgress(size, activity)
	defer bar.Done()
	err = read(bar.Reader(in))
	if err == nil {
		return nil
	}

	if _, isFinal := errors.AsType[*cli.ExitError](err); isFinal {
		return err
	}
	// An error with a translated text already tells the user what went wrong, so only the file's name is put before it.
	if translated, ok := errors.AsType[i18n.Error](err); ok {
		return cli.BadInput("%s: %v", file, translated.Text())
	}
	return cli.ReadError(file, err)
}

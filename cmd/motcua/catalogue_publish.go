package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/motcua/motcua/cmd/internal/cli"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/domain/source"
)

func cataloguePublishCmd(app *app) *cobra.Command {
	return &cobra.Command{
		Use:   "publish FOLDER",
		Short: app.Tr("Publish the procedures in a folder; if any has errors, none is published"),
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			files, err := catalogueFiles(args[0])
			if err != nil {
				return err
			}
			return app.createOrUpdate(cmd.Context(), func(ctx context.Context, s *session) error {
				doc, err := admin.For(s.Client).Publish(ctx, files...)
				s.warn(doc.Warnings)
				return s.app.PrintResult(doc, err)
			})
		},
	}
}

// catalogueFiles reads the procedure files in a folder, and skips other YAML files such as calendars. It returns an
// error if the folder has no procedures.
//
// The files are meant to be published for all districts, so catalogueFiles sets IsNational on each. Publishing then
// checks that every state of a Vietnamese procedure has a status code for the national portal.
func catalogueFiles(folder string) ([]source.File, error) {
	if !isFolder(folder) {
		return nil, cli.BadInput("no such folder: %q", folder)
	}

	var files []source.File
	for _, path := range yamlFiles(folder) {
		text, err := cli.ReadFile(path)
		if text == nil { // a wrong encoding becomes a diagnostic, like any other fault of the content
			return nil, err
		}
		if source.KindOf(text) == source.KindProcedure {
			files = append(files, source.File{Name: path, Text: text, IsNational: true})
		}
	}

	if len(files) == 0 {
		return nil, cli.BadInput("no procedure files in %q", folder)
	}
	return files, nil
}

// procedurePaths returns a copy of args in which each folder is replaced by the paths of the procedure files in it.
func procedurePaths(args []string) (paths []string, err error) {
	for _, arg := range args {
		if !isFolder(arg) {
			paths = append(paths, arg)
			continue
		}

		files, err := catalogueFiles(arg)
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			paths = append(paths, file.Name)
		}
	}
	return paths, nil
}

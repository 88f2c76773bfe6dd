package main

import (
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// exporter returns the function behind the auditor's downloads. They equal those of `audit export` and `backup
// --for-audit`.
func (s *serve) exporter(eng *engine.Engine, st store.Store) func(ctx context.Context, to io.Writer, as, district string, lang i18n.Lang) error {
	return func(ctx context.Context, to io.Writer, as, district string, lang i18n.Lang) (err error) {
		if as == "db" {
			return s.exportDatabase(ctx, eng, to)
		}
		j, err := newExport(ctx, eng, st, lang, district)
		if err != nil {
			return err
		}
		packed := gzip.NewWriter(to)
		return errors.Join(j.XES(ctx, packed), packed.Close())
	}
}

// exportDatabase writes an audit copy to a temporary file, and sends it once it is complete.
func (s *serve) exportDatabase(ctx context.Context, eng *engine.Engine, to io.Writer) error {
	folder, err := os.MkdirTemp("", "motcua-audit-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	name := filepath.Join(folder, "audit.db")
	if _, err := s.Backup(ctx, eng, name, true); err != nil {
		return err
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, file)
	return errors.Join(err, file.Close())
}

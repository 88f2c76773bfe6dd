package cli

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/motcua/motcua/adapters/paperbucket"
	"github.com/motcua/motcua/adapters/paperfolder"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// Papers returns the papers of a database: the folder or bucket of --papers if db is --db, otherwise a folder next to
// the file. For PostgreSQL that folder is in the working directory. It fails only for a faulty address.
func (a *App) Papers(db string) (store.Papers, error) {
	place := a.PaperPlace(db)
	if !IsBucket(place) {
		return paperfolder.New(place), nil
	}
	bucket, err := paperbucket.New(place, a.Getenv)
	if err != nil {
		return nil, BadInput("--papers: %v", "--papers: %v", i18n.ErrorText(err))
	}
	return bucket, nil
}

// PaperPlace returns the folder or the address that [App.Papers] opens. Once that has succeeded, it holds no secret.
func (a *App) PaperPlace(db string) string {
	const folder = "motcua-papers"
	switch {
	case db == a.DB && a.PapersAt != "":
		return a.PapersAt
	case IsPostgres(db):
		return folder
	}
	return filepath.Join(filepath.Dir(db), folder)
}

// IsBucket reports whether a place for papers is an address. A mistyped one must not become a folder.
func IsBucket(place string) bool {
	return strings.Contains(place, "://") || strings.HasPrefix(strings.ToLower(place), "s3:")
}

// SharesPapers reports whether another database uses the same folder of papers as --db.
func (a *App) SharesPapers(other string) bool {
	ours, _ := os.Stat(a.PaperPlace(a.DB))
	theirs, _ := os.Stat(a.PaperPlace(other))
	return os.SameFile(ours, theirs) // false if either is missing
}

package cli

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/motcua/motcua/adapters/attachmentbucket"
	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/adapters/sqlite"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/store"
)

// Attachments returns the storage for the files attached to the cases in the database db. The storage is the folder or
// S3 bucket that [App.AttachmentPlace] names. Attachments fails only if a bucket's address or settings are invalid.
func (a *App) Attachments(db string) (store.Attachments, error) {
	place := a.AttachmentPlace(db)
	if !IsBucket(place) {
		return folder.NewAttachments(place), nil
	}

	bucket, err := attachmentbucket.New(place, a.Getenv)
	if err != nil {
		return nil, BadInput("--attachments: %v", i18n.ErrorText(err))
	}
	return bucket, nil
}

// AttachmentPlace returns the folder or bucket URL that holds the attachments of the database db. If db is the --db
// database and --attachments is set, it returns that flag's value. Otherwise it returns the folder motcua-attachments
// next to the SQLite file or, for PostgreSQL, in the working directory.
//
// Print the result only after [App.Attachments] has succeeded, because an invalid URL may contain a secret key.
func (a *App) AttachmentPlace(db string) string {
	if db == a.DB && a.AttachmentsAt != "" {
		return a.AttachmentsAt
	}

	if IsPostgres(db) {
		return attachmentsFolder
	}

	// Follow a symbolic link, so that every path to the database leads to the same attachments. But keep using a folder
	// that is next to the link.
	beside := attachmentsBeside(db)
	if _, err := os.Lstat(beside); err == nil {
		return beside
	}
	return attachmentsBeside(sqlite.RealPath(db))
}

const attachmentsFolder = "motcua-attachments"

func attachmentsBeside(file string) string {
	return filepath.Join(filepath.Dir(file), attachmentsFolder)
}

// IsBucket reports whether a location for attachments is meant as the URL of an S3 bucket rather than a folder. It also
// matches malformed URLs, so that a typing mistake causes an error instead of creating a folder.
func IsBucket(place string) bool {
	return strings.Contains(place, "://") || strings.HasPrefix(strings.ToLower(place), "s3:")
}

// SharesAttachments reports whether the other database keeps its attachments in the same folder as the --db database.
func (a *App) SharesAttachments(other string) bool {
	ours, _ := os.Stat(a.AttachmentPlace(a.DB))
	theirs, _ := os.Stat(a.AttachmentPlace(other))
	return os.SameFile(ours, theirs) // false if either is missing
}

package webui

import (
	"io"
	"mime/multipart"

	"github.com/motcua/motcua/adapters/listfile"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/externallist"
	"github.com/motcua/motcua/engine/i18n"
)

// Limits on the lists of one form.
const (
	maxUploadFiles = 100
	maxUploadRows  = 200_000
)

// upload is what the files of a form contain.
type upload struct {
	Lists []externallist.List // never empty; sorted by day
	Notes []i18n.Text         // the rows that could not be read
}

// readUpload parses a posted form and reads the files of its input "lists". A list without a date is
// one of today. The error is ErrInvalid if any file is no list. It needs no user and stores nothing.
func (req *request) readUpload(today calendar.Date) (upload, error) {
	if err := req.parseUpload(); err != nil {
		return upload{}, err
	}
	// MultipartForm is nil for a URL-encoded form, which cannot carry files.
	if req.r.MultipartForm == nil || len(req.r.MultipartForm.File["lists"]) == 0 {
		return upload{}, badRequest(nil, "choose the file of a list, in Excel or CSV format")
	}

	// The columns with the names of applicants are read only if the user has ticked the box to keep them.
	var corrections listfile.Corrections
	if req.r.PostFormValue("applicants") != "" {
		corrections = listfile.KeepApplicants()
	}

	folder := &listfile.Folder{}
	for i, file := range req.r.MultipartForm.File["lists"] {
		content, err := readUploaded(file)
		if err != nil {
			return upload{}, err
		}
		folder.Add(file.Filename, content, today, corrections)
		if len(folder.Skipped) > 0 {
			message := i18n.T("cannot read the file %s", folder.Skipped[0].Text())
			return upload{}, &engine.Error{Kind: engine.ErrInvalid, Message: message}
		}

		// Check after each file, so that the rest of an excessive upload is not parsed.
		rows := 0
		for _, list := range folder.Lists {
			rows += len(list.Cases)
		}
		if i >= maxUploadFiles || rows > maxUploadRows {
			return upload{}, badRequest(nil, "the limit is 100 files and 200,000 rows; send fewer at a time")
		}
	}
	return upload{Lists: folder.ExternalLists(), Notes: folder.Notes(nil)}, nil
}

func readUploaded(file *multipart.FileHeader) ([]byte, error) {
	f, err := file.Open()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}

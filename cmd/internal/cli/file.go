package cli

import (
	"bufio"
	"cmp"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"golang.org/x/text/encoding"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view/auditview"
)

// OpenInput is like [OpenFile], but "-" means standard input.
func (a *App) OpenInput(file string) (io.ReadCloser, int64, error) {
	if file == "-" {
		return io.NopCloser(a.In), -1, nil
	}
	return OpenFile(file)
}

// OpenFile opens a file for reading. It also returns the file's size in bytes, or -1 if the size is unknown, as for a
// pipe. It returns an error for a directory.
func OpenFile(file string) (io.ReadCloser, int64, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, 0, ReadError(file, err)
	}

	info, err := f.Stat()
	switch {
	case err != nil:
		return f, -1, nil // the file may be readable all the same
	case info.IsDir():
		_ = f.Close() // nothing was read
		return nil, 0, ReadError(file, syscall.EISDIR)
	case info.Mode().IsRegular():
		return f, info.Size(), nil
	default: // a pipe or a device
		return f, -1, nil
	}
}

// MaxText is the size limit of a text file, in bytes. It is far above the size of any definition or settings file.
const MaxText = 16 << 20

// ReadFile returns the text in a file, as [ReadText] does.
func ReadFile(file string) ([]byte, error) {
	in, _, err := OpenFile(file)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return ReadText(file, in, MaxText)
}

// ReadText is like [ReadBytes], but decodes the content with [i18n.Decode]. If that fails, it returns the raw content
// with the error, so that a search through a folder can tell such a file from a missing one.
func ReadText(file string, in io.Reader, limit int64) ([]byte, error) {
	content, err := ReadBytes(file, in, limit)
	if err != nil {
		return nil, err
	}
	text, err := i18n.Decode(content)
	if err != nil {
		return content, BadInput("%s: %s", file, i18n.ErrorText(err))
	}
	return text, nil
}

// ReadBytes returns the content of a file that is open as in, or an error if it has more than limit bytes. The errors
// are ready to show to the user.
func ReadBytes(file string, in io.Reader, limit int64) ([]byte, error) {
	content, err := io.ReadAll(io.LimitReader(in, limit+1))
	if err != nil {
		return nil, ReadError(file, err)
	}
	if int64(len(content)) > limit {
		return nil, BadInput("file %q is larger than %d MB", file, limit>>20)
	}
	return content, nil
}

// ReadInput opens a file with [App.OpenInput], and reads it with read, which is [ReadText] or [ReadBytes].
func (a *App) ReadInput(file string, limit int64, read func(string, io.Reader, int64) ([]byte, error)) ([]byte, error) {
	in, _, err := a.OpenInput(file)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return read(file, in, limit)
}

// maxLine is the longest input line that [App.AnswerLines] accepts, in bytes.
const maxLine = 16 << 20

// AnswerLines implements a command's batch mode. It passes each line of the file ("-" for standard input) to the given
// function, and prints each result as one line of JSON. If the function fails, AnswerLines prints {"error": …} and
// continues. Results are printed as the input arrives, so another program can send one line at a time through a pipe.
func (a *App) AnswerLines(file string, answer func(line []byte) (any, error)) error {
	in, _, err := a.OpenInput(file)
	if err != nil {
		return err
	}
	defer in.Close()

	reader := bufio.NewReaderSize(i18n.NewReader(in), 1<<16)
	writer := bufio.NewWriterSize(a.Out, 1<<16)
	encoder := NewJSONEncoder(writer)

	var line []byte
	for {
		line, err = readLine(reader, line[:0])
		isLast := err == io.EOF //nolint:errorlint // a wrapped EOF is a read that failed, not the end
		if errors.Is(err, encoding.ErrInvalidUTF8) {
			err = i18n.NewError("the text is not in UTF-8; save the file in that encoding")
		}
		if err != nil && !isLast {
			return errors.Join(writer.Flush(), ReadError(file, err)) // the answers so far are still delivered
		}
		if len(line) == 0 { // EOF with no data; a last line without a newline is answered below
			return nil
		}

		if err := encoder.Encode(a.answerLine(line, answer)); err != nil {
			return Failed(err, "cannot write")
		}
		// Flush whenever no more input is buffered. The input may have ended, or the sender may be waiting for this
		// answer before it sends more.
		if reader.Buffered() == 0 {
			if err := writer.Flush(); err != nil {
				return Failed(err, "cannot write")
			}
		}

		if isLast {
			return nil
		}
	}
}

func (a *App) answerLine(line []byte, answer func([]byte) (any, error)) any {
	if len(line) > maxLine {
		return map[string]string{"error": a.Tr("the line is too long")}
	}
	doc, err := answer(line)
	if err != nil {
		_, message := classify(err)
		return map[string]string{"error": message.In(a.Lang)}
	}
	return a.localised(doc)
}

// readLine appends the next line of r to line, including the newline. If the line is longer than maxLine, readLine
// consumes all of it but keeps only a little more than maxLine bytes. That bounds memory, and still lets the caller
// detect the excess.
func readLine(r *bufio.Reader, line []byte) ([]byte, error) {
	for {
		part, err := r.ReadSlice('\n')
		if len(line) <= maxLine {
			line = append(line, part...)
		}
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, err
		}
	}
}

// WriteError wraps err in a message that the named file could not be written, with [StatusFailed]. It returns nil if
// err is nil.
func WriteError(name string, err error) error {
	if err == nil {
		return nil
	}
	return Failed(err, "cannot write %q", name)
}

// WriteFile creates or replaces a file atomically. The given function writes the contents to a temporary file, which is
// synced and renamed only if the function succeeds. If the function fails, its error is returned unchanged. The
// contents are compressed if the name ends in .gz.
//
// The file always gets mode 0600, because it may contain personal data. A symbolic link is followed if its target
// exists, and is replaced otherwise. A pipe or a device is written directly.
//
// WriteFile refuses to overwrite files that cannot be recreated, such as a database; see [checkOverwritable].
func WriteFile(name string, write func(io.Writer) error) error {
	if err := checkOverwritable(name); err != nil {
		return err
	}

	target := name
	// Resolve symbolic links, because renaming would replace the link instead of its target. If that fails, as for a
	// new file, use the name as it is.
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		target = resolved
	}
	file, err := openDraft(target)
	if err != nil {
		// Report this as bad input, because the likely cause is a wrong path.
		if e, ok := errors.AsType[*os.PathError](err); ok {
			err = e.Err // hides the temporary name
		}
		message := i18n.T("cannot write file %q", name)
		return &ExitError{Status: StatusBadInput, Message: withCause(message, err), Cause: err}
	}

	path := file.Name()
	if path != target { // remove only a temporary file, never a pipe or a device
		defer os.Remove(path) // does nothing after a successful rename
	}
	defer file.Close() // for early returns; a second Close is harmless

	if err := writeBuffered(file, name, write); err != nil {
		return err
	}
	if path == target { // a pipe or a device, which was written directly
		return WriteError(name, file.Close())
	}
	if err := cmp.Or(file.Sync(), file.Close()); err != nil {
		return WriteError(name, err)
	}
	return WriteError(name, os.Rename(path, target))
}

// Patterns for the first bytes of the files that [checkOverwritable] protects.
var (
	databaseStart   = regexp.MustCompile(`^SQLite format 3\x00`)
	checkpointStart = regexp.MustCompile(`^motcua/\S+\r?\n\d+\r?\n`)
	proofStart      = regexp.MustCompile(`^\x{feff}?\{\s*"format":\s*"(motcua-proof-\d+)"`)
)

// checkOverwritable returns an error if the named file exists and is irreplaceable. It protects:
//
//   - SQLite databases and backups;
//   - seals, which are signed checkpoints for audits;
//   - proofs of a case's history, if another release wrote them in a different format.
//
// Files are recognised by their first bytes, so an unreadable file is not protected.
func checkOverwritable(name string) error {
	start := startOfFile(name)
	proof := proofStart.FindSubmatch(start)

	switch {
	case databaseStart.Match(start):
		return BadInput("%q is a database or a backup, so it was not overwritten; choose another name", name)
	case checkpointStart.Match(start):
		return BadInput("%q is a checkpoint, so it was not overwritten; choose another name", name)
	case proof != nil && string(proof[1]) != auditview.ProofFormat:
		return BadInput("%q is a proof from another release of motcua, so it was not overwritten; choose another name with --out", name)
	}
	return nil
}

// startOfFile returns up to 256 bytes from the start of the named file. It returns nil if the file cannot be opened or
// is not a regular file.
func startOfFile(name string) []byte {
	info, err := os.Stat(name)
	if err != nil {
		return nil
	}
	if !info.Mode().IsRegular() {
		return nil // reading a pipe would block
	}

	file, err := os.Open(name)
	if err != nil {
		return nil
	}
	defer file.Close()

	start, _ := io.ReadAll(io.LimitReader(file, 256))
	return start
}

// openDraft creates a temporary file with mode 0600 next to target, for the caller to fill and rename. If target is not
// a regular file, such as a pipe or a device, openDraft opens target itself for writing.
func openDraft(target string) (*os.File, error) {
	if info, err := os.Stat(target); err == nil {
		if !info.Mode().IsRegular() {
			return os.OpenFile(target, os.O_WRONLY, 0)
		}
	}
	return os.CreateTemp(filepath.Dir(target), filepath.Base(target)+".*.part")
}

// writeBuffered calls write with a buffered writer on file, and then flushes the buffer. The output is compressed with
// gzip if name ends in .gz.
func writeBuffered(file io.Writer, name string, write func(io.Writer) error) error {
	buffer := bufio.NewWriter(file)
	if !strings.HasSuffix(name, ".gz") {
		return cmp.Or(write(buffer), WriteError(name, buffer.Flush()))
	}
	zip := gzip.NewWriter(buffer)
	if err := write(zip); err != nil {
		return err
	}
	return WriteError(name, cmp.Or(zip.Close(), buffer.Flush()))
}

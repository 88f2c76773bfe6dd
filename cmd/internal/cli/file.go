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

	"github.com/motcua/motcua/engine/audit/auditview"
	"github.com/motcua/motcua/engine/i18n"
)

// OpenInput is like [OpenFile], but "-" means standard input.
func (a *App) OpenInput(file string) (io.ReadCloser, int64, error) {
	if file == "-" {
		return io.NopCloser(a.In), -1, nil
	}
	return OpenFile(file)
}

// OpenFile opens a file for reading and returns its size in bytes, or -1 if the size is unknown. It refuses a
// directory.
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

// maxFile is the limit for ReadFile, in bytes. It is far above the size of any definition or settings file.
const maxFile = 16 << 20

// ReadFile reads a file of at most 16 MB. Its errors are for the user.
func ReadFile(file string) ([]byte, error) {
	in, _, err := OpenFile(file)
	if err != nil {
		return nil, err
	}
	defer in.Close()

	content, err := io.ReadAll(io.LimitReader(in, maxFile+1))
	if err != nil {
		return nil, ReadError(file, err)
	}
	if len(content) > maxFile {
		return nil, BadInput("file %q is larger than %d MB", file, maxFile>>20)
	}
	return content, nil
}

// maxLine is the limit for a line of AnswerLines, in bytes.
const maxLine = 16 << 20

// AnswerLines writes one line of JSON for each line of a file, in order and as the lines arrive. If answer fails, the
// line is {"error": …} and the next one is read.
func (a *App) AnswerLines(file string, answer func(line []byte) (any, error)) error {
	in, _, err := a.OpenInput(file)
	if err != nil {
		return err
	}
	defer in.Close()

	reader := bufio.NewReaderSize(in, 1<<16)
	writer := bufio.NewWriterSize(a.Out, 1<<16)
	encoder := NewJSONEncoder(writer)

	var line []byte
	for {
		line, err = readLine(reader, line[:0])
		isLast := err == io.EOF //nolint:errorlint // a wrapped EOF is a read that failed, not the end
		if err != nil && !isLast {
			return errors.Join(writer.Flush(), ReadError(file, err)) // the answers so far are still delivered
		}
		if len(line) == 0 { // the EOF came alone; if it comes with a last line that lacks its newline, that is answered
			return nil
		}

		if err := encoder.Encode(a.answerLine(line, answer)); err != nil {
			return Failed(err, "cannot write")
		}
		// The answers are flushed when no input is at hand: the input may have ended, or its writer may be waiting for
		// this answer before it sends more.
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

// readLine appends the next line, including its end. It keeps only enough of an overlong line to detect that.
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

// WriteError reports that a file could not be written, with [StatusFailed]. It returns nil if err is nil.
func WriteError(name string, err error) error {
	if err == nil {
		return nil
	}
	return Failed(err, "cannot write %q", name)
}

// WriteFile calls write to produce a file atomically: the data goes to a temporary file in the same directory, which is
// synced and renamed if write succeeds. Only its owner can read it (0600), also if it replaces another file,
// because it may hold personal values. A symbolic link stays a link if its target exists; a dangling link is replaced.
// A pipe or device is written directly. A name that ends in .gz is compressed. WriteFile refuses to replace a
// database, a backup, a seal or another release's proof, but recognises one only if it can read the file.
//
// The error of write is returned as it is.
func WriteFile(name string, write func(io.Writer) error) error {
	if err := checkOverwritable(name); err != nil {
		return err
	}

	target := name
	// Renaming over a link would replace the link, and not its target. A name that does not resolve, such as that of a
	// new file, is used as it is.
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		target = resolved
	}
	file, err := openDraft(target)
	if err != nil {
		// A file that cannot even be created most likely has a wrong name, so this is bad input.
		if e, ok := errors.AsType[*os.PathError](err); ok {
			err = e.Err // hides the temporary name
		}
		message := i18n.T("cannot write file %q", name)
		return &ExitError{Status: StatusBadInput, Message: withCause(message, err), Cause: err}
	}

	path := file.Name()
	if path != target { // a temporary file, and not a pipe or a device, which must not be removed
		defer os.Remove(path) // finds nothing after the rename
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

// The ways in which the files begin that [checkOverwritable] protects.
var (
	databaseStart   = regexp.MustCompile(`^SQLite format 3\x00`)
	checkpointStart = regexp.MustCompile(`^motcua/\S+\r?\n\d+\r?\n`)
	proofStart      = regexp.MustCompile(`^\x{feff}?\{\s*"format":\s*"(motcua-proof-\d+)"`)
)

// checkOverwritable refuses a file that this program could not make again: a SQLite database or backup of any release,
// a seal, or a proof in another release's format. Case numbers begin again in a new database, so even the default name
// of a new proof may be that of an old one.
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

// startOfFile returns the first 256 bytes of a regular file, or as many as can be read.
func startOfFile(name string) []byte {
	info, err := os.Stat(name)
	if err != nil {
		return nil
	}
	if !info.Mode().IsRegular() {
		return nil // to read a pipe would wait for a writer
	}

	file, err := os.Open(name)
	if err != nil {
		return nil
	}
	defer file.Close()

	start, _ := io.ReadAll(io.LimitReader(file, 256))
	return start
}

// openDraft creates a private file next to target, or opens target itself if it is not a regular file.
func openDraft(target string) (*os.File, error) {
	if info, err := os.Stat(target); err == nil {
		if !info.Mode().IsRegular() {
			return os.OpenFile(target, os.O_WRONLY, 0)
		}
	}
	return os.CreateTemp(filepath.Dir(target), filepath.Base(target)+".*.part")
}

// writeBuffered calls write with a buffer over file, and with compression if name ends in .gz.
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

package cli

import (
	"bufio"
	"errors"
	"io"
	"os"
	"syscall"
)

// OpenInput is like [OpenFile], but "-" means standard input.
func (a *App) OpenInput(file string) (io.ReadCloser, int64, error) {
	if file == "-" {
		return io.NopCloser(a.In), -1, nil
	}
	return OpenFile(file)
}

// OpenFile opens a file for reading and returns its size in bytes, or -1 if the size is unknown. It refuses a directory.
func OpenFile(file string) (io.ReadCloser, int64, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, 0, ReadError(file, err)
	}
	info, err := f.Stat()
	switch {
	case err == nil && info.IsDir():
		_ = f.Close() // nothing was read
		return nil, 0, ReadError(file, syscall.EISDIR)
	case err == nil && info.Mode().IsRegular():
		return f, info.Size(), nil
	}
	return f, -1, nil
}

// ReadFile is [os.ReadFile] with an error for the user.
func ReadFile(file string) ([]byte, error) {
	b, err := os.ReadFile(file)
	if err != nil {
		return nil, ReadError(file, err)
	}
	return b, nil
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
	r, w := bufio.NewReaderSize(in, 1<<16), bufio.NewWriterSize(a.Out, 1<<16)
	out := NewJSONEncoder(w)
	var line []byte
	for err != io.EOF {
		if line, err = readLine(r, line[:0]); err != nil && err != io.EOF {
			return errors.Join(w.Flush(), ReadError(file, err))
		}
		if len(line) == 0 {
			break
		}
		failed := out.Encode(a.answerLine(line, answer))
		if failed == nil && r.Buffered() == 0 { // the writer of the input may be waiting for this answer
			failed = w.Flush()
		}
		if failed != nil {
			return Failed(failed, "không ghi được", "cannot write")
		}
	}
	return nil
}

func (a *App) answerLine(line []byte, answer func([]byte) (any, error)) any {
	if len(line) > maxLine {
		return map[string]string{"error": a.Say("dòng quá dài", "the line is too long")}
	}
	doc, err := answer(line)
	if err != nil {
		_, message := classify(err)
		return map[string]string{"error": message.In(a.Lang)}
	}
	return doc
}

// readLine appends the next line, including its end. It keeps only enough of an overlong line to detect that.
func readLine(r *bufio.Reader, line []byte) ([]byte, error) {
	for {
		part, err := r.ReadSlice('\n')
		if len(line) <= maxLine {
			line = append(line, part...)
		}
		if err != bufio.ErrBufferFull {
			return line, err
		}
	}
}

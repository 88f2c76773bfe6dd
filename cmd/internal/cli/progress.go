package cli

import (
	"io"
	"os"

	"github.com/schollz/progressbar/v3"
)

// Progress is a progress bar. It does nothing unless standard error is a terminal.
type Progress struct{ bar *progressbar.ProgressBar }

// Progress starts a bar with size steps, or -1 if the size is unknown.
func (a *App) Progress(size int64, description string, extra ...progressbar.Option) Progress {
	if !isTerminal(a.Err) {
		return Progress{}
	}

	options := append([]progressbar.Option{
		progressbar.OptionSetWriter(a.Err),
		progressbar.OptionSetDescription(description),
		progressbar.OptionClearOnFinish(),
		progressbar.OptionSetWidth(30),
	}, extra...)
	return Progress{progressbar.NewOptions64(size, options...)}
}

func isTerminal(w io.Writer) bool {
	file, ok := w.(*os.File)
	if !ok {
		return false
	}

	info, err := file.Stat()
	if err != nil {
		return false
	}
	return info.Mode()&os.ModeCharDevice != 0
}

// ByteProgress starts a bar that counts bytes.
func (a *App) ByteProgress(size int64, description string) Progress {
	return a.Progress(size, description, progressbar.OptionShowBytes(true))
}

// Reader returns a reader that advances the bar as r is read.
func (p Progress) Reader(r io.Reader) io.Reader {
	if p.bar == nil {
		return r
	}
	return io.TeeReader(r, p.bar)
}

// Set sets the number of steps done.
func (p Progress) Set(n int) {
	if p.bar != nil && p.bar.State().CurrentNum != int64(n) {
		_ = p.bar.Set(n) // a failure to draw is harmless
	}
}

// Update sets the number of steps done and the total.
func (p Progress) Update(n, total int) {
	if p.bar != nil {
		p.bar.ChangeMax(total)
		p.Set(n)
	}
}

// Done removes the bar.
func (p Progress) Done() {
	if p.bar != nil {
		_ = p.bar.Finish() // a failure to draw is harmless
	}
}

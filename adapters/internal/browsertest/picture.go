package browsertest

import (
	"bytes"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"slices"

	"github.com/chromedp/chromedp"
)

// maxPictureSize is the maximum size of a screenshot in bytes. Screenshots add to the size of both the repository and
// the program.
const maxPictureSize = 100_000

// SavePicture saves a screenshot of the window as a 256-colour PNG file, for use in the documentation. It reports a
// test error if the file exceeds 100 kB.
func (b *Browser) SavePicture(file string) {
	b.t.Helper()
	full, err := png.Decode(bytes.NewReader(run(b, chromedp.CaptureScreenshot())))
	b.check(err)

	var small bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestCompression}
	b.check(encoder.Encode(&small, reduceColours(full)))
	if small.Len() > maxPictureSize {
		b.t.Errorf("%s is too large: %d bytes", file, small.Len())
	}
	b.check(os.WriteFile(file, small.Bytes(), 0o600))
}

// reduceColours returns a copy of an image that uses only its 256 most frequent colours, which makes the PNG file much
// smaller.
func reduceColours(full image.Image) *image.Paletted {
	count := map[color.Color]int{}
	for y := range full.Bounds().Dy() {
		for x := range full.Bounds().Dx() {
			count[full.At(x, y)]++
		}
	}
	colours := slices.SortedFunc(maps.Keys(count), func(a, b color.Color) int { return count[b] - count[a] })

	small := image.NewPaletted(full.Bounds(), colours[:min(len(colours), 256)])
	draw.Draw(small, small.Bounds(), full, image.Point{}, draw.Src)
	return small
}

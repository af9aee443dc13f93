//go:build !linux

package view

import (
	"errors"
	"os"
	"os/exec"
)

// Only Linux has overlay mounts. Elsewhere New fails, so nothing below areasFor is called.

type mounts struct{}

func areasFor(string) ([]Area, error)      { return nil, errors.New("only Linux has overlay mounts") }
func homeOfLayers(string) (string, error)  { return "", errors.ErrUnsupported }
func (*View) openMounts() (*mounts, error) { return nil, errors.ErrUnsupported }
func (*mounts) tree() (*os.File, error)    { return nil, errors.ErrUnsupported }
func (*mounts) enter(*exec.Cmd) error      { return errors.ErrUnsupported }
func (*mounts) locate(path string) string  { return path }
func (*mounts) close()                     {}
func (merger) merge(from, to string) error { return errors.ErrUnsupported }

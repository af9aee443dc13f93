package dialled

import (
	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// ImageVersion is the newest version of a server that the Compose file starts; zero if no package has it.
func ImageVersion(p project.Project, server install.Server) (newest install.Version) {
	for _, s := range p.Services {
		v := server.VersionOfImage(s.Image, s.Version)
		_, packaged := server.Packaged(v)
		if packaged && !s.Optional && !s.Own && v.Covers(newest) {
			newest = v
		}
	}
	return newest
}

// Package pile only forwards, to harness/internal/base/pile, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/base/pile].
package pile

import internal "github.com/idemstorm/idemstorm/harness/internal/base/pile"

// Of holds values in blocks. The zero value is empty and ready to use.
type Of[T any] = internal.Of[T]

// Block is the number of values in a block.
const Block = internal.Block

/// Decodes the text files that the client, the commands and the node read. It is not part of the
/// client's API.
@NullMarked
package io.querator.client.text;

import org.jspecify.annotations.NullMarked;

/// Limits the failed logins to a SQL server. See [LoginBackoff].
@NullMarked
package io.querator.storage.sql.login;

import org.jspecify.annotations.NullMarked;

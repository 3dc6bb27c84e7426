/** Watches, served as long polls from the committed log. */
package io.tenure.kv.watch;

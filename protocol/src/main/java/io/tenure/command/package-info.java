/**
 * Input and output for all commands: arguments, file names, and detection of failed output. Text is UTF-8 in any
 * locale.
 */
package io.tenure.command;

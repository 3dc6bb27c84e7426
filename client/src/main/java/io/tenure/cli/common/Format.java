package io.tenure.cli.common;

/** How results are printed. */
public enum Format {
    TEXT,
    JSON
}

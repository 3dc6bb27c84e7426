/** The settings file: parsing, defaults and validation. */
package io.tenure.config;

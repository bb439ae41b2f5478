import js from '@eslint/js'
import typescript from 'typescript-eslint'

/** @type {import('eslint').Linter.Config[]} */
export default [{ ignores: ['generated', 'dist'] }, js.configs.recommended, ...typescript.configs.recommended]
